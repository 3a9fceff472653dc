//! What a cluster keeps, what it refuses, and how a read reports discarded messages.

use std::fs;
use std::time::Duration;

use engine::machine::codec::{Answer, BATCH_MAX, send_messages};
use engine::{Run, Setting};
use vsr_node::client::RemoteClient;

use crate::formats::{identity_of, messages, unpack};
use crate::harness::{Nodes, SETTINGS, error_of, text};

/// Formats three replicas with nothing but short timeouts, and starts them.
fn default_cluster() -> Nodes {
    let mut nodes = Nodes::new("");
    nodes.cluster = 0;
    for id in 0..3 {
        nodes.succeed(&format!(
            "format r{id} --replica {id} --settings {SETTINGS}"
        ));
        nodes.start(id);
    }
    nodes
}

/// Writes in batches, which is much quicker than a process for each message.
fn write_all(nodes: &Nodes, messages: &[String]) {
    let addresses = nodes.ports.map(|it| it.to_string().parse().unwrap());
    let write = async {
        let mut client = RemoteClient::connect(nodes.cluster, &addresses).unwrap();
        for batch in messages.chunks(BATCH_MAX as usize) {
            let body = send_messages(&Vec::from_iter(batch.iter().map(String::as_bytes)));
            let reply = client.request(body, Duration::from_secs(80)).await.unwrap();
            assert!(matches!(
                Answer::decode(&reply.result),
                Ok(Answer::Sent { .. })
            ));
        }
    };
    let mut runtime = tokio::runtime::Builder::new_current_thread();
    tokio::task::LocalSet::new().block_on(&runtime.enable_all().build().unwrap(), write);
}

#[track_caller]
fn assert_full(nodes: &Nodes) {
    let output = nodes.run(&format!("write more --timeout 80s {}", nodes.target()));
    let error = error_of(&output);
    assert!(
        error.contains("is full") && error.contains("not stored"),
        "{error}"
    );
    assert_eq!((output.status.code(), text(&output.stdout)), (Some(1), ""));
}

#[test]
fn the_default_cluster_discards_nothing() {
    let nodes = default_cluster();
    write_all(
        &nodes,
        &Vec::from_iter((0..136).map(|it| format!("message {it}"))),
    );
    assert_eq!(nodes.client("read --from 0"), messages(136));
}

#[test]
#[ignore = "soak"]
fn soak_the_default_cluster_holds_65536_of_the_largest_messages_and_refuses_more() {
    let mut nodes = default_cluster();
    let written = Vec::from_iter((0..65_536).map(|it| format!("{it:0255}")));
    write_all(&nodes, &written[..65_535]);
    let last = nodes.client(&format!("write {} --timeout 80s", written[65_535]));
    assert!(last.contains("at offset 65535."));
    assert_full(&nodes);

    // A replacement gets them by state transfer, and then every quorum needs it.
    nodes.replace_disk(2);
    nodes.wait_for_agreement();
    (0..3).for_each(|id| nodes.kill(id));
    (1..3).for_each(|id| nodes.start(id));
    assert_full(&nodes);
    let lines = written
        .iter()
        .enumerate()
        .map(|(offset, it)| format!("{offset}\t{it}\n"));
    assert!(nodes.client("read --timeout 80s") == String::from_iter(lines));
}

#[test]
fn format_discards_only_if_it_is_told_to() {
    let nodes = Nodes::new("");
    let stored = |run: &Run| {
        let settings = [
            Setting::Retention,
            Setting::WhenFull,
            Setting::Slots,
            Setting::StateChunk,
        ];
        settings.map(|it| it.text_for_link(it.read(run))).join(" ")
    };
    for (settings, expected) in [
        ("", "65536 refuse 1024 65536"),
        ("slots=64,state-chunk=512", "65536 refuse 64 512"),
        ("when-full=discard", "65536 discard 1024 65536"),
        ("retention=128", "128 discard 32 256"),
        ("retention=5&when-full=refuse", "5 refuse 32 256"),
    ] {
        let output = nodes.run(&format!("format r0 --replica 0 --settings={settings}"));
        assert!(output.status.success(), "{}", text(&output.stderr));
        assert_eq!(
            text(&output.stderr).contains("warning"),
            settings.contains("slots")
        );
        assert_eq!(stored(&identity_of(&nodes.path("r0")).0.run), expected);
        fs::remove_dir_all(nodes.path("r0")).unwrap();
    }
}

#[test]
fn bench_does_not_measure_refused_writes() {
    let output = Nodes::new("").run("bench --settings when-full=refuse");
    assert!(error_of(&output).contains("would refuse them all"));
}

/// `c6c1e780` formatted three replicas with [`SETTINGS`], wrote 136 messages and was killed.
fn released_cluster() -> Nodes {
    unpack("format-2-discarding")
}

/// The output of `read` for the latest 128 of `count` messages.
fn latest(count: usize) -> String {
    String::from_iter(messages(count).split_inclusive('\n').skip(count - 128))
}

#[test]
fn a_released_cluster_keeps_its_retention_and_reports_discarded_offsets() {
    let mut nodes = released_cluster();
    // So this build also greets its peers with the released settings, and the two can share a cluster.
    let identity = fs::read(nodes.path("r0/identity")).unwrap();
    assert_eq!(identity_of(&nodes.path("r0")).0.encode(), identity);
    (0..3).for_each(|id| nodes.start(id));
    for from in [0, 7] {
        let output = nodes.run(&format!("read --from {from} {}", nodes.target()));
        let expected =
            format!("offset {from} was discarded; the oldest retained message is at offset 8.");
        assert!(error_of(&output).contains(&expected));
        assert_eq!((output.status.code(), text(&output.stdout)), (Some(1), ""));
    }
    assert_eq!(nodes.client("read --from 8"), latest(136));
    assert_eq!(nodes.client("read --from 500"), "");

    nodes.client("write message 136");
    let output = nodes.run(&format!("read {}", nodes.target()));
    assert!(output.status.success());
    assert_eq!(text(&output.stdout), latest(137));
    assert!(text(&output.stderr).contains("before offset 9 were discarded"));
}

#[test]
fn a_released_cluster_refuses_the_new_defaults_and_gives_a_replacement_its_own() {
    let mut nodes = released_cluster();
    let released = identity_of(&nodes.path("r2")).0.run;
    fs::remove_dir_all(nodes.path("r2")).unwrap();
    nodes.succeed(&format!("format r2 --replica 2 --settings {SETTINGS}"));
    (0..3).for_each(|id| nodes.start(id));
    nodes.wait_for_log(0, "when-full=refuse");
    nodes.wait_for_log(2, "was formatted with ");

    // The flags in the log give the released settings.
    let log = nodes.log(2);
    let (_, rest) = log.split_once("was formatted with ").unwrap();
    let flags = rest.split_once(", and").unwrap().0.replace('\'', "");
    nodes.succeed(&format!("format copy --replica 0 {flags}"));
    assert_eq!(identity_of(&nodes.path("copy")).0.run, released);

    nodes.replace_disk(2);
    nodes.client("write message 136");
    nodes.wait_for_agreement();
    assert_eq!(identity_of(&nodes.path("r2")).0.run, released);
    assert_eq!(nodes.client("read"), latest(137));
}

#[test]
fn replicas_that_differ_only_in_when_full_refuse_each_other() {
    let mut nodes = Nodes::new("retention=1");
    nodes.create("format", 2);
    nodes.settings += "&when-full=refuse";
    (0..2).for_each(|id| nodes.create("format", id));
    (0..3).for_each(|id| nodes.start(id));
    nodes.wait_for_log(0, "R2 was formatted with ");
    nodes.client("write kept");
    assert_full(&nodes);
    assert_eq!(nodes.client("read --from 0"), "0\tkept\n");
}
