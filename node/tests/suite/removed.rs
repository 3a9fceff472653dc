//! Machines that were removed or never started, and whatever has taken over their addresses.

use std::io::Write;
use std::net::TcpListener;
use std::thread;

use serde_json::json;

use crate::harness::{CLUSTER, Nodes, error_of, read_record, text, wait_for};

/// A cluster whose only member is R2, with R0 switched off.
fn without_r0() -> Nodes {
    let mut nodes = Nodes::new("members=0").format_and_start();
    nodes.client("members 2");
    nodes.kill(0);
    nodes
}

fn addresses_with(nodes: &Nodes, first: &str) -> String {
    format!("--addresses {first},{},{}", nodes.ports[1], nodes.ports[2])
}

fn listen() -> (TcpListener, String) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap().to_string();
    (listener, address)
}

/// Restarts the machines with `first` as R0's address, and runs the commands.
fn assert_works_with(first: &str, warning: &str) {
    let mut nodes = without_r0();
    let addresses = addresses_with(&nodes, first);
    for id in 1..3 {
        nodes.kill(id);
        nodes.start_with(id, &addresses);
        nodes.wait_for_log(id, warning);
    }
    let target = format!("--cluster {CLUSTER} --timeout 60s {addresses}");
    for line in ["write kept", "members 12"] {
        nodes.succeed(&format!("{line} {target}"));
    }
    assert_eq!(nodes.succeed(&format!("read {target}")), "0\tkept\n");
    let status = nodes.run(&format!("status {target}"));
    assert!(
        status.status.success() && text(&status.stderr).contains(warning),
        "{status:?}"
    );
    let alone = nodes.run(&format!("read --cluster {CLUSTER} --addresses {first}"));
    assert!(error_of(&alone).contains(warning));
}

#[test]
fn another_service_at_an_address_counts_as_down() {
    let (listener, address) = listen();
    thread::spawn(move || {
        let mut open = Vec::new();
        for mut stream in listener.incoming().flatten() {
            let _ = stream.write_all(&b"HTTP/1.1 400 Bad Request\r\n".repeat(4));
            open.push(stream);
        }
    });
    assert_works_with(&address, "not a VSR record");
}

#[test]
fn a_name_that_does_not_resolve_counts_as_down() {
    // The empty label makes the resolver fail without a query.
    assert_works_with("removed..invalid:7100", "cannot resolve removed..invalid");
}

#[test]
fn no_attempt_is_spent_on_a_machine_that_is_down() {
    let (nodes, (listener, address)) = (without_r0(), listen());
    nodes.succeed(&format!(
        "write x --cluster {CLUSTER} {}",
        addresses_with(&nodes, &address)
    ));
    let (mut stream, _) = listener.accept().unwrap();
    let records = Vec::from_iter(std::iter::from_fn(|| read_record(&mut stream)));
    // The header has the kind of record here. The first is the greeting, which is not a frame.
    let kinds = Vec::from_iter(records.iter().map(|it| it[6]));
    assert_eq!(kinds, vec![kinds[0]; kinds.len()]);
}

#[test]
fn a_wiped_spare_returns_to_a_single_member() {
    let mut nodes = Nodes::started();
    nodes.client("write kept");
    nodes.client("members 0");
    nodes.kill(2);
    nodes.replace_disk(1);
    nodes.client("members 1");
    nodes.kill(0);
    assert_eq!(nodes.client("read"), "0\tkept\n");
}

#[test]
fn a_machine_that_slept_through_a_change_learns_of_it_from_the_new_members() {
    let mut nodes = Nodes::<6>::reserve("members=012").format_and_start();
    nodes.client("write kept");
    nodes.wait_for_configuration(2, 1);
    nodes.kill(2);
    nodes.client("members 345");
    (0..6).for_each(|id| nodes.kill(id));
    (2..6).for_each(|id| nodes.start(id));
    nodes.wait_for_configuration(2, 2);
}

fn wait_for_status(nodes: &Nodes, expected: &str) -> String {
    wait_for(expected, || {
        let output = nodes.run(&format!("status --timeout 300ms {}", nodes.target()));
        Some(text(&output.stdout).to_owned()).filter(|it| it.contains(expected))
    })
}

#[test]
fn status_claims_no_members_for_a_blank_machine() {
    let mut nodes = Nodes::new("members=01").format_and_start();
    nodes.client("write kept");
    // R1 alone cannot start the view that the rebuild needs.
    nodes.kill(1);
    nodes.replace_disk(0);
    nodes.start(1);
    let table = wait_for_status(&nodes, "R0       meta   rebuilding");
    assert!(
        table.lines().nth(1).unwrap().ends_with("unknown  unknown"),
        "{table}"
    );
    let members = wait_for("R0", || {
        nodes.status()[0]["groups"][0].get("members").cloned()
    });
    assert_eq!(members, json!([]));
}

#[test]
fn status_says_that_a_new_cluster_waits_for_a_spare() {
    let mut nodes = Nodes::new("members=0");
    (0..2).for_each(|id| nodes.create("format", id));
    nodes.start(0);
    let table = wait_for_status(&nodes, "primary");
    let expected = "R0 serves no clients until 2 machines have compared their settings; it has not heard of R1 and R2.";
    assert!(table.contains(expected), "{table}");
    nodes.start(1);
    nodes.client("write first");
    assert!(!wait_for_status(&nodes, "primary").contains("R0 serves no"));
}
