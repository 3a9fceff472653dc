//! Every item that `ad4e525` or `ec2b105` exported, taken from their rustdoc JSON. Never remove a path.

#![expect(unused_imports, reason = "the test is that the imports compile")]

use engine::digest::{RunHash as _, checksum_bytes as _, checksum_words as _, mix as _};
use engine::disk_view::{
    BlockState as _, BlockView as _, CopyView as _, Damage as _, DiskView as _, PlaceView as _,
    SlotView as _, Troubles as _, damages as _, disk as _, is_damaged as _, troubles as _,
};
use engine::error::InputError as _;
use engine::frame::{
    AckFrame as _, ClientFrame as _, ClockFrame as _, DiskView as _, FaultsView as _, Frame as _,
    GroupFrame as _, LinkFrame as _, OpFrame as _, OpState as _, PACKET_STRIDE as _, Plane as _,
    ReplicaFrame as _, ReplicaStatus as _, SessionFrame as _, SettleView as _, StoryView as _,
    TimerFrame as _, TransferFrame as _, ViolationFrame as _, Why as _, WorkloadView as _,
    disk as _, frame as _, packets as _, violations as _, why_nothing_commits as _,
};
use engine::hunt::{
    EngineFails as _, Found as _, Goal as _, Hunt as _, Inquiry as _, Jump as _, Limit as _,
    MUTANTS as _, Moment as _, Mutant as _, NotFound as _, Probe as _, Progress as _,
    Question as _, Reaches as _, Shown as _, Shrunk as _, Storm as _, Storming as _, Trial as _,
    future_of as _, jumps as _, play as _, rewrite as _, shrink as _, spell_out_packets as _,
    test_name as _, test_source as _,
};
use engine::ids::{
    CLIENTS_MAX as _, Checksum as _, ClientId as _, ConsumerGroupId as _, GROUP_METADATA as _,
    GROUP_PARTITION_0 as _, GroupId as _, Incarnation as _, Op as _, PARTITIONS_MAX as _,
    Process as _, REPLICAS_MAX as _, ReplicaId as _, RequestNumber as _, SHARDS_MAX as _,
    ShardId as _, StreamId as _, TICK_MAX as _, TICK_MICROS as _, Tick as _, TopicId as _,
    UserId as _, View as _, formatted_groups as _,
};
use engine::journal::{
    Block as _, COPIES as _, Case as _, Decision as _, Rings as _, Sector as _, Unopenable as _,
    Unreadable as _, Window as _, Zone as _, address as _, case as _, decide as _,
    everything_of as _, group as _, is_superblock as _, open_superblock as _, place as _,
    recover_rings as _, slot as _, write_order as _, zone as _,
};
use engine::machine::codec::{
    Answer as _, BATCH_MAX as _, Command as _, PAYLOAD_BYTES_MAX as _, POLL_MAX as _,
    Payloads as _, Refusal as _, describe as _, describe_answer as _, send_messages as _,
};
use engine::machine::metadata::answer::{
    Answer as _, Catalogue as _, ConsumerGroupView as _, Refusal as _, StreamView as _,
    TopicView as _, UserView as _,
};
use engine::machine::metadata::command::{
    Command as _, ConsumerGroupPath as _, PARTITIONS_AT_ONCE_MAX as _, Password as _,
    SECRET_BYTES_MAX as _, TopicPath as _,
};
use engine::machine::metadata::{
    Answer as _, CONSUMER_GROUPS_OF_TOPIC_MAX as _, Catalogue as _, Command as _,
    ConsumerGroupPath as _, ConsumerGroupView as _, Genesis as _, GroupChange as _,
    MEMBERS_MAX as _, Metadata as _, PARTITIONS_ALIVE_MAX as _, PARTITIONS_AT_ONCE_MAX as _,
    PARTITIONS_OF_TOPIC_MAX as _, PartitionGroup as _, Password as _, ROOT as _, Refusal as _,
    SECRET_BYTES_MAX as _, STREAMS_MAX as _, StoredPassword as _, StreamView as _, TOKENS_MAX as _,
    TOPICS_OF_STREAM_MAX as _, Token as _, TopicPath as _, TopicView as _, USERS_MAX as _,
    User as _, UserView as _, describe as _, describe_answer as _,
};
use engine::machine::{
    Answer as _, Command as _, Genesis as _, GroupChange as _, Machine as _, Metadata as _,
    NAME_BYTES_MAX as _, Partition as _, PartitionGroup as _, RETENTION_DEFAULT as _,
    RETENTION_MAX as _, Refusal as _, describe as _, describe_answer as _,
};
use engine::oracle::{
    Book as _, Bounds as _, Check as _, CheckState as _, ClusterView as _, DiskFacts as _,
    FullestLink as _, Logs as _, MemberView as _, Operation as _, Oracles as _, PROPERTIES as _,
    Pace as _, Property as _, Replicas as _, Roster as _, Searched as _, Sequential as _,
    Slot as _, SlotFact as _, Stall as _, Timers as _, Unconverged as _, Violation as _,
    Weather as _, converged as _, lost_body as _, search as _, undecidable as _,
};
use engine::prng::{Draw as _, Purpose as _, Rng as _, Seeds as _, Throw as _};
use engine::process_set::{PROCESSES_MAX as _, ProcessSet as _};
use engine::run::{
    Gates as _, MutationState as _, NotDone as _, Session as _, Verdict as _, VerdictKind as _,
};
use engine::scenario::network::{NetworkOptions as _, PartitionMode as _, PartitionSymmetry as _};
use engine::scenario::{
    Action as _, Answer as _, Awaited as _, BUILT_IN as _, Baseline as _, BuiltIn as _,
    CARD_WORDS_MAX as _, Card as _, Claim as _, ClientFacts as _, ClockFaults as _, Cluster as _,
    Condition as _, Cursor as _, DRIFT_PPM_MAX as _, DiskFaults as _, EPOCH as _, Faults as _,
    FoundLink as _, GOLDEN as _, GoldenRun as _, GroupName as _, Invite as _, LINK_BYTES_MAX as _,
    Links as _, MILLION as _, OFFSET_MS_MAX as _, Observed as _, PacketName as _, Part as _,
    Plane as _, Profile as _, ReplicaCondition as _, ReplicaFacts as _, ReplicaWhat as _, Run as _,
    STORY_BYTES_MAX as _, Setting as _, Shards as _, Since as _, Skew as _, Story as _,
    StoryAction as _, StoryProblem as _, TEXT_BYTES_MAX as _, TICK_MAX as _, Telling as _,
    TimedAct as _, Trigger as _, Values as _, Verb as _, Workload as _, commit_of_epoch as _,
    decode as _, encode as _, find_link as _, millionths_from_text as _, millionths_to_text as _,
    mutations_from_text as _, parse_acts as _, parse_story as _, seed_from_text as _,
    text_from_bytes as _, whole_number as _, write_acts as _, write_mutations as _,
    write_story as _,
};
use engine::shard::boot::{
    Boot as _, boot_and_run as _, bring_up as _, jitter as _, start_group as _, start_pumps as _,
};
use engine::shard::bus::{
    DiskFull as _, MessageBus as _, ReadFailed as _, Step as _, SyncFailed as _, Task as _,
};
use engine::shard::front::{Account as _, Front as _};
use engine::shard::secrets::{Hashed as _, Sealed as _, Secrets as _, is_password as _};
use engine::shard::start::{boot_and_run as _, start_pumps as _};
use engine::shard::{
    Completion as _, Group as _, GroupHandle as _, Host as _, Lease as _, Leases as _,
    METADATA_SHARD as _, Mailbox as _, Mesh as _, Overflow as _, PARKED_FRAMES_MAX as _, Room as _,
    Shard as _, owner as _,
};
use engine::sim::client::Client as _;
use engine::sim::disk::{Completion as _, CompletionKind as _, Disk as _, DiskOptions as _};
use engine::sim::disk_faults::{DiskDice as _, Outage as _, Whim as _};
use engine::sim::executor::{
    ChoiceSource as _, Executor as _, Livelock as _, POLLS_PER_ROUND_MAX as _, TaskId as _,
    Turn as _,
};
use engine::sim::lane::{
    Lane as _, LaneEffect as _, LaneState as _, NotSubmitted as _, REQUEST_TIMEOUT_TICKS as _,
};
use engine::sim::link::{FOR_EVER as _, WAITING_MAX as _};
use engine::sim::nemesis::{Chances as _, Decision as _, NemesisOptions as _, ReplicaView as _};
use engine::sim::network::{LinkView as _, Network as _, NetworkFault as _};
use engine::sim::network_options::{
    NetworkOptions as _, PartitionMode as _, PartitionSymmetry as _,
};
use engine::sim::network_verbs::NetworkRefusal as _;
use engine::sim::packet::{
    Arrival as _, Packet as _, PacketView as _, Payload as _, Place as _, SubmitReport as _,
};
use engine::sim::partition::Partition as _;
use engine::sim::promise::{Promise as _, Resolver as _, promise as _};
use engine::sim::record::{Record as _, Tally as _, Totals as _};
use engine::sim::round_trip::RoundTrip as _;
use engine::sim::sets::{KindSet as _, PROCESSES_MAX as _, ProcessSet as _};
use engine::sim::simulator::{
    INBOX_FRAMES_MAX as _, Known as _, Parcel as _, Place as _, Simulator as _, StopAt as _,
};
use engine::sim::timer::{
    Alarm as _, Clock as _, EPOCH_REALTIME_MICROS as _, Fired as _, ReplicaClock as _, Sleep as _,
};
use engine::sim::world::{Outgoing as _, SimBus as _, World as _};
use engine::sim::{
    Outcome as _, Place as _, Settle as _, Simulator as _, StopAt as _, Warming as _,
};
use engine::trace::{
    Act as _, Actor as _, Class as _, Context as _, EVENTS_KEPT_DEFAULT as _, Event as _,
    EventKind as _, Fate as _, Line as _, Perfetto as _, Recorder as _, Recording as _, Row as _,
    SHIVIZ_HEADER as _, SecondFrame as _, Series as _, ShiViz as _, Skipped as _, SlowReply as _,
    TraceEvent as _, Violated as _, act_in_brief as _, class_of as _, describe as _, is_big as _,
    rule_in_brief as _, story_step as _,
};
use engine::vsr::dvc_merge::{
    Canonical as _, Conflict as _, Decision as _, Merge as _, merge as _,
};
use engine::vsr::entry::{Header as _, Operation as _, Prepare as _};
use engine::vsr::host_note::{HostNote as _, Newcomer as _};
use engine::vsr::io::{
    Checkpoint as _, Durability as _, Effect as _, Input as _, Malformed as _,
    SNAPSHOT_PLACES as _, StateMachine as _, Status as _, Superblock as _, Timer as _,
};
use engine::vsr::kind::{KindSet as _, MessageKind as _};
use engine::vsr::knobs::{Knobs as _, SLOTS_PER_PIPELINE as _};
use engine::vsr::log::{Dropped as _, Log as _, SlotState as _, Unfilled as _};
use engine::vsr::login::{Login as _, LoginJudged as _, LoginRefusal as _, Proof as _};
use engine::vsr::message::{
    DoViewChange as _, DvcEntry as _, Frame as _, Header as _, Lives as _, Message as _,
    MessageKind as _, Operation as _, Prepare as _, Rejection as _, Reply as _, Request as _,
    StartView as _, Vote as _,
};
use engine::vsr::mutation::{Mutation as _, Mutations as _, Rules as _};
use engine::vsr::note::{
    Backing as _, EnterCause as _, Ignored as _, LeaveCause as _, MergeOutcome as _, Note as _,
    RequestDropped as _, StateNote as _, TransferCause as _, TransferEnd as _,
};
use engine::vsr::quorum::Quorums as _;
use engine::vsr::reason::{
    Backing as _, EnterCause as _, Ignored as _, LeaveCause as _, MergeOutcome as _,
    RequestDropped as _, TransferCause as _, TransferEnd as _,
};
use engine::vsr::sessions::{Executed as _, REPLIES_KEPT as _, Sessions as _, Verdict as _};
use engine::vsr::snapshot::{Snapshot as _, StateTarget as _};
use engine::vsr::state_note::StateNote as _;
use engine::vsr::superblock::{
    Checkpoint as _, Durability as _, SNAPSHOT_PLACES as _, Superblock as _,
};
use engine::vsr::timeout::{Timer as _, Timers as _};
use engine::vsr::{Context as _, DamagedSlot as _, Recovered as _, Replica as _, Roster as _};
use engine::why::{Why as _, why_nothing_commits as _};
use engine::workload::{
    Action as _, AuditFinding as _, AuditProperty as _, Auditor as _, AuditorOptions as _,
    Auditors as _, Coverage as _, Drawn as _, DrawnLogin as _, Generator as _, HISTORY_MAX as _,
    Histories as _, HistoryFinding as _, Known as _, Load as _, Outcome as _, Plane as _,
};

#[test]
fn restored_names_keep_their_meaning() {
    use engine::ids::{ClientId, RequestNumber};
    use engine::scenario::{Awaited, Condition};
    use engine::workload::Plane;

    assert_eq!(Plane::from_name("mixed"), Some(Plane::Mixed));
    assert_eq!(engine::vsr::mutation::Mutation::M17.name(), "M17");
    assert_eq!(
        Awaited::from_text("no-primary"),
        Ok(Condition::NoPrimary.into())
    );
    let executed = Condition::Executed(ClientId(0), RequestNumber(2));
    assert_eq!(Awaited::from_text("executed-c0-2"), Ok(executed.into()));
}
