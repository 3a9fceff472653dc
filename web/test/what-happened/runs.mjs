/** The runs that the tests of What happened share. */

export const OWN_CLIENT = "v=1&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
/** A write to a primary that is cut off. It is truncated, and its retry is acknowledged. */
export const MILK = `${OWN_CLIENT}&act=272.cut.0c0-12_623.send.c0.milk_797.heal`;
/** A disabled rule loses an acknowledged write. */
export const VIOLATED = `${OWN_CLIENT}&mutations=M25&act=200.cut.0c0-12_210.send.c0.fig_300.crash.0_310.heal`;

/** @param {number} tick */
export const at = (tick) => ({ tick, step: 0 });
