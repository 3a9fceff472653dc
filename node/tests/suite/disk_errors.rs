//! A full disk, a bad sector and a hung disk, which `disk_errors.c` injects into the replicas' system calls.

use std::fs::{self, File};
use std::process::Command;

use crate::harness::{Nodes, Process, error_of, wait_for};

fn with_faults(settings: &str) -> Nodes {
    let mut nodes = Nodes::new(settings);
    let library = nodes.path("disk_errors.so");
    let source = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/suite/disk_errors.c");
    let compiled = Command::new("cc")
        .args(["-shared", "-fPIC", source, "-o"])
        .arg(&library)
        .status();
    assert!(compiled.unwrap().success());
    nodes.environment.push(("LD_PRELOAD", library));
    nodes
}

fn begin(nodes: &Nodes, fault: &str) {
    File::create(nodes.path(fault)).unwrap();
}

fn end(nodes: &Nodes, fault: &str) {
    fs::remove_file(nodes.path(fault)).unwrap();
}

#[test]
fn a_full_disk_waits_and_resumes() {
    let nodes = with_faults("").format_and_start();
    let write = |index: usize| format!("write {index:0250} --timeout 80s {}", nodes.target());
    let is_waiting = || (0..3).all(|id| nodes.log(id).contains("no space for r"));
    begin(&nodes, "full");
    std::thread::scope(|scope| {
        // More than the WAL holds after the snapshot has outgrown its first page.
        let writer = scope.spawn(|| (0..30).for_each(|it| drop(nodes.succeed(&write(it)))));
        wait_for("the full disks", || is_waiting().then_some(()));
        assert!(!nodes.client("status --timeout 60s").contains("no reply"));
        end(&nodes, "full");
        writer.join().unwrap();
    });
    let expected: String = (0..30).map(|it| format!("{it}\t{it:0250}\n")).collect();
    assert_eq!(nodes.client("read"), expected);
    nodes.wait_for_agreement();
}

#[test]
fn a_replacement_on_a_full_disk_waits_and_resumes() {
    let mut nodes = with_faults("").format_and_start();
    nodes.client("write kept");
    nodes.kill(2);
    fs::remove_dir_all(nodes.path("r2")).unwrap();
    nodes.create("recover", 2);
    begin(&nodes, "r2/full");
    nodes.start(2);
    nodes.wait_for_log(2, "no space for r2/group-0");
    assert!(!nodes.client("status --timeout 60s").contains("no reply"));
    end(&nodes, "r2/full");
    nodes.wait_for_agreement();
}

#[test]
fn a_bad_sector_is_repaired_from_peers() {
    let mut nodes = with_faults("").format_and_start();
    // The message is op 3, after two registrations.
    nodes.client("write kept");
    nodes.wait_for_agreement();
    nodes.kill(2);
    begin(&nodes, "r2/group-1/bad-sector");
    nodes.start(2);
    nodes.wait_for_log(2, "cannot read r2/group-1/wal-prepares at byte 36864");
    let is_remapped = || !nodes.path("r2/group-1/bad-sector").exists();
    wait_for("the repair", || is_remapped().then_some(()));
    nodes.wait_for_agreement();
    assert_eq!(nodes.client("read"), "0\tkept\n");
}

#[test]
fn a_replica_whose_writes_hang_still_answers() {
    let nodes = with_faults("").format_and_start();
    nodes.client("write before");
    begin(&nodes, "r2/hung");
    nodes.client("write during");
    // Its log grows although no write completes.
    let head = |id: usize| {
        let status = nodes.client("status --json");
        let status: serde_json::Value = serde_json::from_str(&status).unwrap();
        status[id]["groups"][1]["head"].as_u64()
    };
    wait_for("R2's log", || head(2).filter(|&it| it >= 6));
    end(&nodes, "r2/hung");
    nodes.wait_for_agreement();
}

#[test]
fn a_format_that_fails_or_is_killed_can_be_repeated() {
    let nodes = with_faults("");
    let format = "format data/r0 --replica 0";
    fs::create_dir(nodes.path("data")).unwrap();
    begin(&nodes, "data/full");
    assert!(error_of(&nodes.run(format)).contains("free some space"));
    assert_eq!(fs::read_dir(nodes.path("data/r0")).unwrap().count(), 0);
    end(&nodes, "data/full");

    begin(&nodes, "data/hung");
    let hanging = Process(nodes.command(format).spawn().unwrap());
    wait_for("a file", || {
        nodes.path("data/r0/group-0.new").exists().then_some(())
    });
    drop(hanging);
    end(&nodes, "data/hung");
    let start = nodes.run(&format!("start data/r0 {}", nodes.addresses()));
    assert!(error_of(&start).contains("run `vsr-node format`"));
    nodes.succeed(format);

    // A directory that has lost its identity is no such leftover.
    fs::remove_file(nodes.path("data/r0/identity")).unwrap();
    assert!(error_of(&nodes.run(format)).contains("is not empty"));
}

#[test]
fn a_change_of_members_waits_for_a_full_or_hung_disk_while_clients_are_served() {
    let nodes = with_faults("members=0").format_and_start();
    nodes.client("write first");
    for (id, fault, reason) in [
        (1, "r1/full", "disk space on R1"),
        (2, "r2/hung", "R2 to fsync in time"),
    ] {
        nodes.wait_for_log(id, "listens");
        begin(&nodes, fault);
        let mut change = nodes.spawn_client(&format!("members {id}"), "change");
        nodes.wait_for_text("change", &format!("Waiting for {reason}"));
        wait_for(reason, || nodes.client("status --timeout 60s").find(reason));
        nodes.client("write more");
        end(&nodes, fault);
        assert!(change.0.wait().unwrap().success());
    }
    assert_eq!(nodes.client("read"), "0\tfirst\n1\tmore\n2\tmore\n");
}
