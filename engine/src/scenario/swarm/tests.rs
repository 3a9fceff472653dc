//! Swarm configurations are valid, varied, compact in URLs, and overridden by explicit settings.

use super::*;
use crate::scenario::{Run, Setting, decode, encode};

const SWARM_PROFILES: [Profile; 4] = [
    Profile::Swarm,
    Profile::Swarm2,
    Profile::Swarm3,
    Profile::Swarm4,
];

/// Settings that `swarm-2` randomizes and `swarm` leaves off.
const ADDED_IN_SWARM_2: [Setting; 6] = [
    Setting::SyncFail,
    Setting::ReadFail,
    Setting::DiskFull,
    Setting::Hold,
    Setting::ViewChangeCrash,
    Setting::HoldAll,
];

/// Settings that `swarm` and `swarm-2` choose differently.
const CHANGED_IN_SWARM_2: [Setting; 3] = [Setting::Jitter, Setting::Sessions, Setting::Plane];

fn run_with_profile(profile: Profile, seed: u64) -> Run {
    let mut run = Run {
        seed,
        ..Run::default()
    };
    run.set_profile(profile);
    run
}

fn swarm_run(seed: u64) -> Run {
    run_with_profile(Profile::Swarm, seed)
}

#[test]
fn swarm_runs_are_valid_and_have_short_urls() {
    for (seed, profile) in (0..2_000).zip(SWARM_PROFILES.into_iter().cycle()) {
        let run = run_with_profile(profile, seed);
        assert_eq!(run.validate(), Ok(()), "seed {seed}");
        let link = encode(&run);
        let faults = profile.name();
        assert_eq!(link, format!("v=1&seed={seed}&faults={faults}&epoch=10"));
        assert_eq!(decode(&link), Ok(run), "seed {seed}");
    }
}

#[test]
fn swarm_varies_settings_and_covers_all_cluster_sizes() {
    let runs: Vec<Run> = (0..500)
        .map(|seed| run_with_profile(Profile::Swarm3, seed))
        .collect();
    let constant = [
        Setting::Lie,
        Setting::Atlas,
        Setting::ClusterCrash,
        Setting::ClusterRestart,
        Setting::OffsetQuorum,
        Setting::Serial,
        Setting::Batch,
        Setting::RegionJitter,
        Setting::RegionSpike,
        Setting::RegionSpikeMax,
    ];
    for setting in Setting::all() {
        let first = setting.read(&runs[0]);
        let varies = runs.iter().any(|run| setting.read(run) != first);
        let is_constant = constant.contains(&setting) || setting.is_deployment();
        assert_eq!(varies, !is_constant, "{}", setting.name());
    }
    for size in 1..=9 {
        assert!(runs.iter().any(|run| run.cluster.replicas == size));
    }
    for clients in 1..=8 {
        assert!(runs.iter().any(|run| run.cluster.clients == clients));
    }
    for sessions in 1..=8 {
        let mut few = runs.iter().map(|run| run.knobs.sessions_max);
        assert!(few.any(|drawn| drawn == sessions), "{sessions}");
    }
    for mode in 0..4 {
        assert!(
            runs.iter()
                .any(|run| Setting::PartitionMode.read(run) == mode)
        );
    }
}

#[test]
fn swarm_2_extends_the_original_swarm_profile() {
    let mut small_fast_runs = 0;
    for seed in 0..200 {
        let (first, second) = (swarm_run(seed), run_with_profile(Profile::Swarm2, seed));
        for setting in ADDED_IN_SWARM_2 {
            let before = setting.read(&first);
            assert_eq!(before, 0, "`swarm` URLs must keep their meaning");
        }
        assert_eq!(Setting::Jitter.read(&first), 1);
        assert_eq!(Setting::Plane.read(&first), 0);
        let sessions = [&first, &second].map(|run| Setting::Sessions.read(run));
        assert!(sessions[0] >= 8, "`swarm` never evicts a client session");
        assert!(
            sessions[1] == sessions[0] || sessions[1] <= 8,
            "{sessions:?}"
        );
        if Setting::RestartStability.read(&second) < 500 {
            small_fast_runs += 1;
            assert!((3..=5).contains(&second.cluster.replicas));
            assert!(second.knobs.view_change_wait_ticks < 100);
            let may_all_be_down = second.faults.min_survivors == Some(0);
            assert!(
                !may_all_be_down || second.faults.crash_per_million <= 10_000,
                "such a cluster commits nothing"
            );
            continue;
        }
        let others = Setting::all().filter(|setting| {
            !ADDED_IN_SWARM_2.contains(setting) && !CHANGED_IN_SWARM_2.contains(setting)
        });
        for setting in others {
            let (before, now) = (setting.read(&first), setting.read(&second));
            assert_eq!(before, now, "{}", setting.name());
        }
    }
    assert!((130..170).contains(&small_fast_runs), "{small_fast_runs}");
}

#[test]
fn explicit_settings_override_and_adjust_swarm_settings() {
    for seed in 0..200 {
        let read = |rest: &str| decode(&format!("v=1&seed={seed}&faults=swarm&{rest}"));
        let run = read("replicas=5&loss=0&delay-min=50&heartbeat=90000").unwrap();
        assert_eq!(run.cluster.replicas, 5);
        assert_eq!(run.cluster.clients, swarm_run(seed).cluster.clients);
        assert_eq!(run.faults.network.loss_per_million, 0);
        assert_eq!(run.faults.network.delay_mean_ticks, 50);
        assert_eq!(run.knobs.heartbeat_wait_ticks, 100_000);
        assert_eq!(decode(&encode(&run)), Ok(run));
        let run = read("delay-mean=1&heartbeat-wait=10&partition-mode=none").unwrap();
        assert_eq!(run.faults.network.delay_min_ticks, 1);
        assert!((5..=9).contains(&run.knobs.heartbeat_ticks));
        assert_eq!(read("vote-expiry=4").unwrap().knobs.vote_resend_ticks, 3);
        assert_eq!(run.faults.network.partition_per_million, 0);
        let run = read("partition=0.01").unwrap();
        assert_ne!(run.faults.network.partition_mode, PartitionMode::None);
        let error = read("delay-min=20&delay-mean=15").unwrap_err();
        assert_eq!(error.what, "delay-mean", "explicit settings still conflict");
    }
}

#[test]
fn swarm_ignores_url_key_order_and_keeps_story_cluster_size() {
    let first = decode("v=1&seed=7&faults=swarm&replicas=5");
    assert_eq!(first, decode("replicas=5&faults=swarm&v=1&seed=7"));
    let run = decode("v=1&seed=7&faults=swarm&story=a9").unwrap();
    let story = decode("v=1&story=a9").unwrap();
    assert_eq!(run.cluster, story.cluster);
    assert_eq!(decode(&encode(&run)), Ok(run));
}

#[test]
fn swarm_settings_for_seed_211_do_not_change() {
    let run = swarm_run(211);
    let values: Vec<String> = Setting::all()
        .filter(|setting| !setting.is_deployment())
        .map(|setting| {
            format!(
                "{} {}",
                setting.name(),
                setting.text_for_link(setting.read(&run))
            )
        })
        .collect();
    assert_eq!((run.cluster.replicas, run.cluster.clients), (8, 4));
    assert_eq!(
        values.join(" "),
        "crash 0.011 restart 0.061 crash-primary yes min-survivors 0 loss 0.15 replay 0.05 \
         delay-min 2 delay-mean 8 capacity 40 partition 0 unpartition 0.01 partition-stability 78 \
         unpartition-stability 45 partition-mode none partition-symmetry symmetric clog 0.007 \
         clog-mean 3 load 0.05 retry 171 heartbeat 14 heartbeat-wait 154 view-change-wait 322 \
         vote-resend 12 vote-expiry 108 prepare-resend 25 abdicate 558 probe 29 probe-attempts 8 \
         repair-retry 73 repair-chunk 4 pipeline 16 slots 512 sessions 59 tear 0.2 rot 0 \
         misdirect 0.02 lie 0 slow 0.0005 atlas yes clock-offset-max 10000 clock-drift-max 50 \
         plane partition ack-quorum-ratio 0.5 shell 0 retention 512 state-chunk 128 \
         shards 1 mesh 2 wipe 0.0005 durability persisted cluster-crash 0 cluster-restart 0 \
         offset-quorum 1 sync-fail 0 read-fail 0 disk-full 0 serial no jitter yes batch 0 \
         crash-stability 300 restart-stability 500 hold 0 view-change-crash 0 hold-all 0 \
         ordered no snapshot-rot 0 superblock-rot 0 region-jitter 0 region-spike 0 region-spike-max 50"
    );
}

#[test]
fn swarm_3_only_adds_settings_that_swarm_2_leaves_off() {
    for seed in 0..200 {
        let mut run = run_with_profile(Profile::Swarm3, seed);
        for setting in [
            Setting::Ordered,
            Setting::SnapshotRot,
            Setting::SuperblockRot,
        ] {
            setting.write(0, &mut run);
        }
        run.faults.profile = Profile::Swarm2;
        assert_eq!(run, run_with_profile(Profile::Swarm2, seed));
    }
}

#[test]
fn swarm_4_only_adds_page_cache_faults() {
    let mut varied = 0;
    for seed in 0..200 {
        let mut run = run_with_profile(Profile::Swarm4, seed);
        run.faults.profile = Profile::Swarm3;
        assert_eq!(run, run_with_profile(Profile::Swarm3, seed));
        let none = PageCacheFaults::default();
        assert_eq!(Profile::Swarm3.page_cache_faults(seed), none);
        varied += u32::from(Profile::Swarm4.page_cache_faults(seed) != none);
    }
    assert!(varied > 180, "{varied}");
}
