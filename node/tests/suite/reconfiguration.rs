//! Spares, changes of members and `step-down`: by hand, and in a share URL.

use std::fs;
use std::net::TcpListener;

use rustix::process::{Pid, Signal, kill_process};
use serde_json::json;
use vsr_node::wire::{self, Control};

use crate::cluster::{link, play};
use crate::harness::{CLUSTER, Nodes, error_of, read_record, wait_for};

/// Every quorum of the final members needs the added one for as long as R1 is down.
#[test]
fn a_killed_machine_is_replaced_under_load() {
    // The changes of load only mark the conditions that the processes must reach.
    let story = "when-reply.load.1000000_a50.kill.0_a0.members.123_when-sealed.load.900000_when-config-2.load.800000\
        _when-r3-member.load.900000_when-reconfigured.wipe.0_a0.kill.1_when-reply.load.800000_a100.restart.1";
    let settings = "replicas=4&members=012&clients=3&load=0.9";
    let report = play(&link(&format!("{settings}&do={story}")), "passed");
    for side in ["simulated", "real"].map(|it| &report[it]) {
        assert_eq!(side["final_members"], json!([1, 2, 3]), "{report}");
        assert_eq!(side["final_configuration"], 2, "{report}");
        assert!(side["final_view"].as_u64() < Some(100), "{report}");
        assert!(side["acknowledged"].as_u64() > Some(0), "{report}");
    }
    let notes = report["notes"].to_string();
    assert!(
        !notes.contains("Skipped") && !notes.contains("Gave up"),
        "{notes}"
    );
}

#[test]
fn a_single_member_inherits_no_corrupt_slot() {
    // These ops share their slots with the ops just after the handover.
    let damage = String::from_iter((5..=10).map(|op| format!("_a0.corrupt.0.op{op}.both")));
    let url = format!(
        "--link v=1&load=0&slots=16&pipeline=1&do=0.warm.18_a50.kill.0{damage}_a0.restart.0_when-r0-normal.members.0\
        _when-reconfigured.kill.0_a0.restart.0_a0.warm.1"
    );
    let report = play(&url, "passed");
    assert_eq!(report["real"]["acknowledged"], 19, "{report}");
    assert!(!report["notes"].to_string().contains("Skipped"), "{report}");
}

#[test]
fn a_url_makes_a_primary_step_down() {
    let report = play(
        &link("load=0&do=0.warm.1_a0.step-down.0_a0.warm.1"),
        "passed",
    );
    assert!(report["real"]["final_view"].as_u64() >= Some(1), "{report}");
    assert_eq!(report["real"]["acknowledged"], 2, "{report}");
}

#[test]
fn the_members_need_no_other_machine() {
    let mut nodes = Nodes::<5>::reserve("members=123&slots=64").format_and_start();
    nodes.client("write first");
    assert!(nodes.client("status").contains("R0       g0     spare"));
    assert_eq!(
        nodes.client("members 034"),
        "Members of configuration 2: R0, R3 and R4.\nSpares: R1 and R2.\nR1 and R2 can be switched off.\n"
    );
    for id in [1, 2] {
        nodes.kill(id);
        fs::remove_dir_all(nodes.path(&format!("r{id}"))).unwrap();
    }
    nodes.client("write second");

    // Two of the five machines tell the settings.
    nodes.replace_disk(0);
    let rebuilt = wait_for("the rebuild", || {
        let groups = nodes.status()[0]["groups"].take();
        let has_entered = |group: usize| groups[group]["has_entered"] == true;
        (has_entered(0) && has_entered(1)).then_some(groups)
    });
    assert_eq!(rebuilt[1]["members"], json!([0, 3, 4]));
    assert_eq!(rebuilt[1]["configuration"], 2);
    assert!(rebuilt[1]["view"].as_u64() < Some(100));

    // And two serve clients after a restart.
    (0..5).for_each(|id| nodes.kill(id));
    [0, 4].into_iter().for_each(|id| nodes.start(id));
    assert_eq!(nodes.client("read"), "0\tfirst\n1\tsecond\n");
}

#[test]
fn a_change_that_cannot_be_made_says_why_and_is_withdrawn() {
    let mut nodes = Nodes::<4>::reserve("members=012").format_and_start();
    nodes.kill(3);
    nodes.client("write first");
    for (line, expected) in [
        ("members 017", "there is no machine R7"),
        ("step-down 3", "R3 is not a primary"),
        ("step-down 200", "R200 is not a primary"),
    ] {
        let output = nodes.run(&format!("{line} {}", nodes.target()));
        assert!(error_of(&output).contains(expected), "{line}");
    }
    wait_for("the reason", || {
        let output = nodes.run(&format!("members 013 --timeout 800ms {}", nodes.target()));
        error_of(&output)
            .contains("waiting for R3 to respond")
            .then_some(())
    });
    wait_for("the withdrawal", || {
        let all = nodes.status();
        (0..3)
            .all(|id| all[id]["groups"][0]["waits_for"] == json!([]))
            .then_some(())
    });
    nodes.start(3);
    assert!(nodes.client("step-down").contains("is the primary of g0"));
    assert!(
        nodes
            .client("members 012")
            .starts_with("Members of configuration 1: R0, R1 and R2.")
    );
}

#[test]
fn a_later_command_supersedes_one_that_waits() {
    let mut nodes = Nodes::<6>::reserve("members=012").format_and_start();
    nodes.kill(3);
    // The first changes nothing, so only the order of the commands can end the earlier one.
    for later in ["members 012", "members 245"] {
        let mut earlier = nodes.spawn_client("members 013", "earlier");
        nodes.wait_for_text("earlier", "R3");
        assert!(nodes.client(later).contains("can be switched off"));
        nodes.wait_for_text("earlier", "superseded this one");
        assert_eq!(earlier.0.wait().unwrap().code(), Some(1));
    }
    nodes.start(3);
    assert!(
        nodes
            .client("members 245")
            .starts_with("Members of configuration 2:")
    );
}

#[test]
fn a_suspended_command_stays_superseded_after_every_machine_has_restarted() {
    // Asking for the present members leaves the next configuration number free.
    for (member, configuration) in [(1, 2), (0, 1)] {
        let mut nodes = Nodes::new("members=0").format_and_start();
        nodes.kill(2);
        let mut earlier = nodes.spawn_client("members 02", "earlier");
        nodes.wait_for_text("earlier", "R2");
        let pid = Pid::from_child(&earlier.0);
        // R0 replies to some polls only once the command is suspended, so the command reads stale replies later.
        let r0 = Pid::from_child(&nodes.running[0].as_ref().unwrap().0);
        for (pid, signal) in [(r0, Signal::STOP), (pid, Signal::STOP), (r0, Signal::CONT)] {
            kill_process(pid, signal).unwrap();
            std::thread::sleep(std::time::Duration::from_millis(450));
        }
        nodes.client(&format!("members {member}"));
        (0..3).for_each(|id| nodes.kill(id));
        (1..3).for_each(|id| nodes.start(id));
        std::thread::sleep(std::time::Duration::from_secs(1));
        kill_process(pid, Signal::CONT).unwrap();
        // Until R0 is back, no fresh reply replaces its stale ones.
        std::thread::sleep(std::time::Duration::from_millis(450));
        nodes.start(0);
        assert_eq!(earlier.0.wait().unwrap().code(), Some(1));
        nodes.wait_for_text("earlier", "superseded this one");
        nodes.wait_for_configuration(member, configuration);
    }
}

/// An order that waited for a connection could outlast a suspension, and give a restarted machine the old ticket.
#[test]
fn a_machine_gets_no_order_before_it_has_greeted() {
    let mut nodes = Nodes::new("members=0").format_and_start();
    nodes.kill(2);
    let _command = nodes.spawn_client("members 02", "command");
    nodes.wait_for_text("command", "R2");
    let address = ("127.0.0.1", nodes.ports[2]);
    let listener = wait_for("R2's port", || TcpListener::bind(address).ok());
    let codec = wire::codec(CLUSTER);
    let is_poll = |record: Option<Vec<u8>>| {
        record.is_some_and(|it| matches!(codec.decode_custom(&it), Ok(Control::RequestStatus)))
    };
    let mut stream = wait_for("the command's connection", || {
        let (mut stream, _) = listener.accept().unwrap();
        is_poll(read_record(&mut stream)).then_some(stream)
    });
    for _ in 0..4 {
        assert!(is_poll(read_record(&mut stream)));
    }
}

#[test]
fn concurrent_commands_use_at_most_one_change_each() {
    let nodes = Nodes::<4>::reserve("members=01").format_and_start();
    nodes.client("write kept");
    let commands = ["02", "13", "23"].map(|it| nodes.spawn_client(&format!("members {it}"), it));
    let successes = commands.map(|mut it| it.0.wait().unwrap().success());
    assert!(successes.contains(&true));
    for id in 0..4 {
        let number = wait_for("a reply", || {
            nodes.status()[id]["groups"][0]["configuration"].as_u64()
        });
        assert!(number <= 4, "R{id} is in configuration {number}");
    }
    assert_eq!(nodes.client("read"), "0\tkept\n");
}

#[test]
fn a_primary_without_a_successor_keeps_serving_and_says_why() {
    let mut nodes = Nodes::<4>::reserve("");
    // No timeout may move the primary.
    nodes.settings = "probe=10&heartbeat-wait=100s".to_owned();
    let mut nodes = nodes.format_and_start();
    nodes.client("write first");
    nodes.wait_for_configuration(3, 1);
    [1, 2].into_iter().for_each(|id| nodes.kill(id));
    let output = nodes.run(&format!("step-down 0 {}", nodes.target()));
    let error = error_of(&output);
    assert!(
        error.contains("R0 stays the primary of g0: stepping down needs R1"),
        "{error}"
    );
    nodes.client("write second");

    nodes.start(2);
    nodes.wait_for_configuration(2, 1);
    let moved = nodes.client("step-down 0");
    assert!(moved.contains("is the primary of g0"), "{moved}");
    assert_eq!(nodes.client("read"), "0\tfirst\n1\tsecond\n");
}
