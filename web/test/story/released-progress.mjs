/** Progress as the code of two releases wrote it: the `progress` of a URL, and all of local storage. Never edit it. */

/** At 2c8519a3, with 18 lessons and six challenges: everything. */
export const ALL_OF_18 = {
  code: [
    "1.rescue.split-it.clog-it.when-to-reply.what-to-report.two-logs.late-prepare.retried-payment.quick-read",
    "when-to-ack.pull-the-plug.unreadable-entry.one-seed.mid-await.sleeping-shard.same-length.endless-view-change",
    "rolling-restart.two-primaries_5.choose-primary_6.stale-read_7.lose-hi_1.plant-a-bug.repair-loop_3.24",
  ].join("."),
  storage: JSON.parse(`{
    "vsr-course-1:rescue":"0","vsr-course-1:split-it":"0","vsr-course-1:clog-it":"0",
    "vsr-course-1:when-to-reply":"0","vsr-course-1:what-to-report":"0","vsr-course-1:two-logs":"0",
    "vsr-course-1:late-prepare":"0","vsr-course-1:retried-payment":"0","vsr-course-1:quick-read":"0",
    "vsr-course-1:when-to-ack":"0","vsr-course-1:pull-the-plug":"0","vsr-course-1:unreadable-entry":"0",
    "vsr-course-1:one-seed":"0","vsr-course-1:mid-await":"0","vsr-course-1:sleeping-shard":"0",
    "vsr-course-1:same-length":"0","vsr-course-1:endless-view-change":"0","vsr-course-1:rolling-restart":"0",
    "vsr-course-1:two-primaries":"5","vsr-course-1:choose-primary":"6","vsr-course-1:stale-read":"7",
    "vsr-course-1:lose-hi":"1","vsr-course-1:plant-a-bug":"0","vsr-course-1:repair-loop":"3"
  }`),
};

/** The same release, after its first eight lessons. */
export const FIRST_8_OF_18 = {
  code: ["1.rescue.split-it.clog-it.when-to-reply.what-to-report.two-logs.late-prepare.retried-payment.8"].join("."),
  storage: JSON.parse(`{
    "vsr-course-1:rescue":"0","vsr-course-1:split-it":"0","vsr-course-1:clog-it":"0",
    "vsr-course-1:when-to-reply":"0","vsr-course-1:what-to-report":"0","vsr-course-1:two-logs":"0",
    "vsr-course-1:late-prepare":"0","vsr-course-1:retried-payment":"0"
  }`),
};

/** At 8be19705, with 15 lessons and a finale: everything, with what it had inherited. */
export const ALL_OF_15 = {
  code: [
    "1.rescue.split-it.clog-it.one-write.view-change-lesson.restart-lesson.fix-commit.fix-retry.fix-read.fix-fsync",
    "fix-log.your-seed.fuzz-it.seed-144.rolling-bug.finale.what-to-report.late-prepare.pull-the-plug",
    "unreadable-entry.m13.mid-await.sleeping-shard.endless-view-change.lose-hi_4.two-primaries_5.choose-primary_6",
    "repair-loop_7.when-to-reply.retried-payment.quick-read.stale-read.when-to-ack.two-logs.one-seed.plant-a-bug",
    "same-length.rolling-restart.38",
  ].join("."),
  storage: JSON.parse(`{
    "vsr-course-1:rescue":"0","vsr-course-1:split-it":"0","vsr-course-1:clog-it":"0","vsr-course-1:one-write":"0",
    "vsr-course-1:view-change-lesson":"0","vsr-course-1:restart-lesson":"0","vsr-course-1:fix-commit":"0",
    "vsr-course-1:fix-retry":"0","vsr-course-1:fix-read":"0","vsr-course-1:fix-fsync":"0",
    "vsr-course-1:fix-log":"0","vsr-course-1:your-seed":"0","vsr-course-1:fuzz-it":"0",
    "vsr-course-1:seed-144":"0","vsr-course-1:rolling-bug":"0","vsr-course-1:finale":"0",
    "vsr-course-1:what-to-report":"0","vsr-course-1:late-prepare":"0","vsr-course-1:pull-the-plug":"0",
    "vsr-course-1:unreadable-entry":"0","vsr-course-1:m13":"0","vsr-course-1:mid-await":"0",
    "vsr-course-1:sleeping-shard":"0","vsr-course-1:endless-view-change":"0","vsr-course-1:lose-hi":"4",
    "vsr-course-1:two-primaries":"5","vsr-course-1:choose-primary":"6","vsr-course-1:repair-loop":"7",
    "vsr-course-1:when-to-reply":"0","vsr-course-1:retried-payment":"0","vsr-course-1:quick-read":"0",
    "vsr-course-1:stale-read":"0","vsr-course-1:when-to-ack":"0","vsr-course-1:two-logs":"0",
    "vsr-course-1:one-seed":"0","vsr-course-1:plant-a-bug":"0","vsr-course-1:same-length":"0",
    "vsr-course-1:rolling-restart":"0","vsr-course-1:rule:commit":"2 * acks > replicas",
    "vsr-course-1:rule:new-request":"last < request","vsr-course-1:rule:log":"(log.view, log.length)"
  }`),
};

/** The same release, after its first seven lessons, with three rules. */
export const FIRST_7_OF_15 = {
  code: ["1.rescue.split-it.clog-it.one-write.view-change-lesson.restart-lesson.fix-commit.7"].join("."),
  storage: JSON.parse(`{
    "vsr-course-1:rescue":"0","vsr-course-1:split-it":"0","vsr-course-1:clog-it":"0","vsr-course-1:one-write":"0",
    "vsr-course-1:view-change-lesson":"0","vsr-course-1:restart-lesson":"0","vsr-course-1:fix-commit":"0",
    "vsr-course-1:rule:commit":"2 * acks > replicas","vsr-course-1:rule:new-request":"last < request",
    "vsr-course-1:rule:log":"(log.view, log.length)"
  }`),
};
