//! `format` and `recover` in a directory that holds someone else's files.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;

use crate::harness::{Nodes, error_of, read_tree};

fn put(root: &Path, name: &str, text: &str) {
    let path = root.join(name);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, text).unwrap();
}

/// Leaves `r0` as a kill just before the end of `format` does.
fn interrupted() -> Nodes {
    let nodes = Nodes::new("");
    nodes.create("format", 0);
    fs::rename(nodes.path("r0/identity"), nodes.path("r0/formatting")).unwrap();
    nodes
}

#[track_caller]
fn assert_refused_and_unchanged(nodes: &Nodes) {
    let before = read_tree(nodes.root.path());
    for verb in ["format", "recover"] {
        let output = nodes.run(&format!("{verb} r0 --replica 0"));
        assert!(
            read_tree(nodes.root.path()) == before,
            "{verb} changed files"
        );
        assert!(error_of(&output).contains("r0 is not empty"));
    }
}

#[test]
fn familiar_names_do_not_make_files_ours() {
    for (text, names) in [
        ("notes", &["formatting", "group-photos/cat.jpg"][..]),
        ("", &["formatting", "group-photos/cat.jpg"]),
        ("notes", &["formatting"]),
        ("", &["formatting"]),
        ("notes", &["formatting", "unstarted", "group-0/snapshot-0"]),
        ("notes", &["formatting/notes", "group-1/essay.txt"]),
    ] {
        let nodes = Nodes::new("");
        names.iter().for_each(|it| put(&nodes.path("r0"), it, text));
        assert_refused_and_unchanged(&nodes);
    }
}

#[test]
fn an_interrupted_format_is_cleared_only_if_nothing_was_added() {
    let nodes = interrupted();
    for name in [
        "notes",
        "group-1/notes",
        "group-photos/cat.jpg",
        "group-7/snapshot-0",
    ] {
        put(&nodes.path("r0"), name, "mine");
        assert_refused_and_unchanged(&nodes);
        let path = nodes.path("r0").join(name);
        fs::remove_file(&path).unwrap();
        // Fails unless the test made this directory.
        let _ = fs::remove_dir(path.parent().unwrap());
    }
    put(&nodes.path("r0"), "lost+found/1", "mine");
    nodes.succeed("recover r0 --replica 0");
    let left = Vec::from_iter(read_tree(&nodes.path("r0")).into_keys());
    assert_eq!(
        left,
        ["r0/identity", "r0/lost+found/1"].map(|it| nodes.path(it))
    );
}

#[test]
fn a_symbolic_link_is_never_ours() {
    for name in ["formatting", "group-1", "group-1/wal-headers"] {
        let nodes = interrupted();
        let path = nodes.path("r0").join(name);
        fs::rename(&path, nodes.path("elsewhere")).unwrap();
        symlink(nodes.path("elsewhere"), path).unwrap();
        assert_refused_and_unchanged(&nodes);
    }
}

#[test]
fn start_does_not_take_a_folder_of_photos_for_a_damaged_replica() {
    let nodes = Nodes::new("");
    put(&nodes.path("r0"), "group-photos/cat.jpg", "mine");
    let output = nodes.run(&format!("start r0 {}", nodes.addresses()));
    assert!(error_of(&output).contains("r0 is not a data directory"));
}
