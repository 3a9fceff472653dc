//! The table of flags that configure a run. Flags shared with Apache Iggy's `workload-fuzz` keep
//! its meanings and defaults.

use crate::scenario::Setting;

/// Each row is: variant, name, `| alias`, `<VALUE>`, `=> Setting`, help. The help text is only
/// reachable through [`Flag::help`], so the linker leaves it out of the wasm module.
macro_rules! flags {
    ($($heading:literal { $(
        $flag:ident $name:literal $(| $alias:literal)? $(<$value:ident>)? $(=> $setting:ident)?: $help:literal;
    )* })*) => {
        /// A flag that configures a run.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Flag {
            $($(#[doc = concat!("`", $name, "`")] $flag,)*)*
        }

        impl Flag {
            /// Every flag, in the order in which they are listed and applied.
            pub const ALL: &[Self] = &[$($(Self::$flag,)*)*];

            /// The name, with its dashes.
            #[must_use]
            pub fn name(self) -> &'static str {
                match self { $($(Self::$flag => $name,)*)* }
            }

            #[must_use]
            pub fn alias(self) -> Option<&'static str> {
                match self { $($($(Self::$flag => Some($alias),)?)*)* _ => None }
            }

            /// The placeholder for the flag's value, or `None` for a switch.
            #[must_use]
            pub fn value_name(self) -> Option<&'static str> {
                match self { $($($(Self::$flag => Some(stringify!($value)),)?)*)* _ => None }
            }

            /// The setting that the flag overrides.
            #[must_use]
            pub(crate) fn setting(self) -> Option<Setting> {
                match self { $($($(Self::$flag => Some(Setting::$setting),)?)*)* _ => None }
            }

            /// The flag's section heading in `--help`.
            #[must_use]
            pub fn heading(self) -> &'static str {
                match self { $($(Self::$flag)|* => $heading,)* }
            }

            /// The flag's description in `--help`.
            #[must_use]
            pub fn help(self) -> &'static str {
                match self { $($(Self::$flag => $help,)*)* }
            }
        }
    };
}

flags! {
    "Run" {
        Ticks "--ticks" <TICKS>:
            "Length of the fault phase, in ticks of 10 simulated ms or as a duration such as 30s; the quiesce phase follows [default: 10000]";
        NoQuiesce "--no-quiesce" | "--no-settle":
            "Stop after the fault phase, without healing or checking convergence";
        HealBeforeQuiesce "--heal-before-quiesce":
            "Heal the whole cluster before the quiesce phase, instead of only a random quorum of replicas";
        Story "--story" <NAME>: "Run a built-in scenario, such as opening, a1 or a15";
        Mutations "--mutations" | "--disable-rules" <RULES>:
            "Protocol rules to disable, joined by hyphens: M03-M09";
        Set "--set" <SETTING>:
            "Override any setting by its URL key, as NAME=VALUE: --set heartbeat-wait=200 --set slots=1024";
    }
    "Cluster (a story or swarm may change the defaults)" {
        Replicas "--replicas" <COUNT>: "Number of replicas, 1 to 9 [default: 3]";
        Members "--members" <IDS> => Members:
            "Replicas that start as members, such as 012 with --replicas 5; the others are spares [default: all]";
        Partitions "--partitions" | "--topic-partitions" <COUNT>:
            "Number of topic partitions, 1 to 8; each is a consensus group, in addition to the metadata \
             group [default: 1]";
        Shards "--shards" | "--shards-per-replica" <COUNT> => Shards: "Shards per replica, 1 to 4 [default: 1]";
        Mesh "--mesh" | "--shard-channel-capacity" <COUNT> => Mesh:
            "Capacity of each shard's channel for messages from other shards";
        JournalSlots "--journal-slots" | "--wal-slots" <COUNT> => Slots:
            "Slots in each write-ahead log (WAL); fewer slots force more checkpoints";
        RepairChunkMax "--repair-chunk-max" <COUNT> => RepairChunk: "Maximum ops per repair request";
        Retention "--retention" <COUNT> => Retention: "Messages retained per topic partition [default: 128]";
    }
    "Quorums, regions and retries" {
        ReplicationQuorum "--replication-quorum" <COUNT> => ReplicationQuorum:
            "Acks needed to commit an op. If only one quorum is given, the other is the smallest that \
             intersects it [default: by cluster size]";
        ViewChangeQuorum "--view-change-quorum" <COUNT> => ViewChangeQuorum:
            "Votes and logs needed for a view change. The quorums are unsafe unless their sum exceeds the \
             number of replicas [default: by cluster size]";
        Regions "--regions" <PLACEMENT> => Regions:
            "Regions of the replicas: 1, 2 or 3 regions in turn, or a letter for each replica, such as aabbc \
             [default: 1]";
        ClientRegions "--client-regions" <PLACEMENT> => ClientRegions:
            "Regions of the clients, like --regions [default: all in region a]";
        RegionLatency "--region-latency" <TICKS> => RegionLatency:
            "One-way latency added between regions: one value, or three for A-B, A-C and B-C, such as 4-7-10 \
             [default: 4]";
        RetryTo "--retry-to" <REPLICAS> => RetryTo:
            "Where a client resends a request after a timeout: next (one replica at a time) or all \
             [default: next]";
    }
    "Workload (a story or swarm may change the defaults)" {
        Clients "--clients" <COUNT>: "Number of clients, 1 to 8 [default: 1]";
        Load "--load" <PROBABILITY> => Load:
            "Probability per tick that an idle client sends a request [default: 1]";
        Plane "--plane" | "--workload" <MIX> => Plane:
            "Request mix: partition (messages and offsets), metadata, mixed, uniform, producer (writes \
             only), lifecycle (topics and consumer groups are created and deleted under load) or consumer \
             (mostly reads, with consumer group churn) [default: partition]";
        AckQuorumRatio "--ack-quorum-ratio" <FRACTION> => OffsetQuorum:
            "Fraction of consumer offset writes that are replicated through the log; the rest stay in the \
             primary's memory and are lost with it [default: 0.5]";
        PersistedTopicRatio "--persisted-topic-ratio" <FRACTION> => AckQuorumRatio:
            "Fraction of new topics that are `persisted` (acknowledged after a quorum fsyncs); the rest are \
             `replicated` (acknowledged from a quorum's memory, so a power failure can lose writes) \
             [default: 0.5]";
        Shell "--shell" | "--auth" => Shell:
            "Require clients to log in at each replica, with passwords or expiring access tokens, and bind \
             sessions to users";
    }
    "Fault injection" {
        Faults "--faults" <PROFILE>:
            "Fault profile: none, chaos, light, heavy, swarm-2, swarm-3, swarm-4 or swarm (the newest). Chaos injects \
             crashes, partitions and clogs in turn. Swarm derives \
             the cluster, network, crashes, load and timeouts from the seed. Other flags override the profile [default: none, or the story's]";
        CrashProb "--crash-prob" <PROBABILITY> => ClusterCrash:
            "Probability per tick that one replica crashes, such as 0.02; `--set crash=` gives a rate per \
             replica instead";
        RestartProb "--restart-prob" <PROBABILITY> => ClusterRestart:
            "Probability per tick that one crashed replica restarts; without it, crashed replicas stay down";
        CrashPrimary "--crash-primary" => CrashPrimary: "Allow random crashes of the primary";
        MinSurvivors "--min-survivors" <COUNT> => MinSurvivors:
            "Replicas that random crashes must leave up and able to vote [default: the larger quorum]";
        PartitionLossProb "--partition-loss-prob" <PROBABILITY>:
            "Probability that a random restart finds its disk wiped. The whole disk is lost, where Iggy loses \
             only the files of its topic partitions";
        MetadataLossProb "--metadata-loss-prob" <PROBABILITY>:
            "The same as --partition-loss-prob, where Iggy loses only the metadata's files";
        ClockOffsetMax "--clock-offset-max" <MILLISECONDS> => ClockOffsetMax:
            "Maximum clock skew of a replica [default: 0, or chosen by swarm]";
        ClockDriftMax "--clock-drift-max" <PPM> => ClockDriftMax:
            "Maximum clock drift of a replica, in parts per million";
    }
    "Network (overrides the fault profile)" {
        PacketLossProb "--packet-loss-prob" <PROBABILITY> => Loss: "Probability that a packet is lost";
        ReplayProb "--replay-prob" | "--duplicate-prob" <PROBABILITY> => Replay:
            "Probability that a packet is duplicated";
        DelayMin "--one-way-delay-min" <TICKS> => DelayMin: "Minimum one-way latency";
        DelayMean "--one-way-delay-mean" <TICKS> => DelayMean: "Mean one-way latency";
        LinkCapacity "--link-capacity" <COUNT> => Capacity:
            "Maximum packets in flight per network link, not counting clogged ones";
        // `--partition-prob` picks a default mode, so it must be applied before `--partition-mode`.
        PartitionProb "--partition-prob" <PROBABILITY> => Partition:
            "Probability per tick that a network partition starts";
        UnpartitionProb "--unpartition-prob" <PROBABILITY> => Unpartition:
            "Probability per tick that a network partition heals";
        PartitionStability "--partition-stability" <TICKS> => PartitionStability:
            "Minimum duration of a network partition";
        UnpartitionStability "--unpartition-stability" <TICKS> => UnpartitionStability:
            "Minimum time between network partitions";
        PartitionMode "--partition-mode" <MODE> => PartitionMode:
            "How replicas are split: none, uniform-size, uniform-partition or isolate-single";
        PartitionSymmetry "--partition-symmetry" <SYMMETRY> => PartitionSymmetry:
            "Direction of network partitions: symmetric or asymmetric (one-way)";
        ClogProb "--clog-prob" <PROBABILITY> => Clog:
            "Probability per tick and network link of a clog, which holds packets and delivers them late";
        ClogDurationMean "--clog-duration-mean" <TICKS> => ClogMean: "Mean duration of a clog";
    }
    "Coverage requirements (a run that misses one is vacuous and exits with 3)" {
        MinCommits "--min-commits" <COUNT>: "Minimum committed ops [default: 1]";
        MinOps "--min-ops-compared" <COUNT>:
            "Minimum ops compared across replicas; ignored with one replica [default: 1 after the quiesce phase]";
        MinMetadataOps "--min-metadata-ops-compared" <COUNT>:
            "Minimum metadata ops compared across replicas [default: 1 after the quiesce phase, if the \
             workload has metadata requests]";
        MinRecords "--min-data-records-compared" <COUNT>:
            "Minimum messages found intact on two or more replicas at the end, if any were acknowledged \
             [default: 1]";
        MinOwners "--min-owners-compared" <COUNT>:
            "Minimum consumer group assignments checked against the log [default: 0]";
        MinPolls "--min-polls-compared" <COUNT>:
            "Minimum poll results checked against the log [default: 1 with --plane consumer]";
        MinTransfers "--min-transfers-installed" <COUNT>:
            "Minimum completed state transfers in topic partitions [default: 0]";
        MinMetadataTransfers "--min-metadata-transfers-installed" <COUNT>:
            "Minimum completed state transfers in the metadata group [default: 0]";
        RequireEntityOracle "--require-entity-oracle" | "--require-state-check":
            "Require that a replica's final state was checked against the replies that clients received";
        RequireFaults "--require-faults": "Require that the configured crashes, restarts and lost disks actually occurred";
    }
    "Apache Iggy compatibility" {
        VisitEveryPartition "--visit-every-partition": "Ignored: visiting idle topic partitions does not change a run";
        Geo "--geo": "Rejected: geo-replication through object storage is not simulated";
        GeoPartitions "--geo-partitions" <COUNT>: "Ignored: applies only to --geo";
    }
    // `is_ignored_storage` goes by this group being the last.
    "Apache Iggy's storage engine (not simulated)" {
        DataDir "--data-dir" <DIRECTORY>: "Ignored";
        ReuseDataDir "--reuse-data-dir": "Ignored";
        RestorePartitionFrontier "--restore-partition-frontier": "Ignored";
        DirectIo "--direct-io": "Ignored";
        SegmentSize "--segment-size" <SIZE>: "Ignored";
        MessagesToSave "--messages-required-to-save" <COUNT>: "Ignored";
        BytesToSave "--size-of-messages-required-to-save" <SIZE>: "Ignored";
        EvictedRingCapacity "--evicted-ring-capacity" <COUNT>: "Ignored";
        EvictedRingBytes "--evicted-ring-bytes-max" <SIZE>: "Ignored";
        JournalMemory "--journal-memory-node-bytes-max" <SIZE>: "Ignored";
        RepairMemory "--repair-memory-bytes-max" <SIZE>: "Ignored";
        TransferSlots "--transfer-slots" <COUNT>: "Ignored";
        TransferSpace "--transfer-space" <SIZE>: "Ignored";
        CheckpointIdleDelay "--checkpoint-idle-delay" <DURATION>: "Ignored";
        CheckpointMaxDelay "--checkpoint-max-delay" <DURATION>: "Ignored";
        WalReloadBytes "--wal-reload-node-bytes-max" <SIZE>: "Ignored";
    }
}

impl Flag {
    /// The flag with this name or alias.
    #[must_use]
    pub(crate) fn from_name(name: &str) -> Option<Self> {
        let mut all = Self::ALL.iter().copied();
        all.find(|flag| flag.name() == name || flag.alias() == Some(name))
    }

    /// Whether the flag only configures Iggy's storage engine.
    pub(super) fn is_ignored_storage(self) -> bool {
        self >= Self::DataDir
    }
}
