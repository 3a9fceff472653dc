// Generated from engine/src/scenario/private.rs. Do not edit. To update:
// UPDATE_EXPECT=1 cargo test -p engine --lib private_parameters

export const PRIVATE_PARAMETERS = "note compare name vary adjust base seeds ticks threshold first expr attack guess beat progress progress-commit progress-new-request progress-log caption still poster highlight subject settings".split(" ");
export const ONLY_WITH_VARY = "seeds ticks".split(" ");
