//! The built-in challenges. Solution URLs depend on their ids, settings and setup scripts.

macro_rules! challenges {
    ($($id:literal)+) => {
        /// The id and Markdown of each built-in challenge, easiest first, and then the game that follows the opening, with and without automatic restarts.
        pub const CHALLENGES: &[(&str, &str)] = &[
            $(($id, include_str!(concat!("../../../challenges/", $id, ".md")))),+
        ];

        /// The ids alone, for a module that must not contain the text.
        pub(crate) const CHALLENGE_IDS: &[&str] = &[$($id),+];
    };
}

challenges! {
    "failover"
    "view-change"
    "two-primaries"
    "choose-primary"
    "duplicate-write"
    "disruptive-backup"
    "stale-read"
    "lost-write"
    "fewest-cuts"
    "forget-view"
    "repair-loop"
    "lose-hi"
    "dare"
}

macro_rules! lessons {
    ($($id:literal)+) => {
        pub(crate) const LESSONS: &[(&str, &str)] = &[
            $(($id, include_str!(concat!("../../../challenges/", $id, ".md")))),+
        ];

        pub(crate) const LESSON_IDS: &[&str] = &[$($id),+];
    };
}

lessons! {
    "fix-commit"
    "fix-retry"
    "fix-read"
    "fix-fsync"
    "fix-log"
    "seed-144"
}
