/**
 * Coverage marks: situations in which one of the safeguards is needed. The patterns together must reach all of them.
 */
export const marks = {
  truncated: 'a follower truncated its log',
  behind: 'a follower lacked the entries before those that it got',
  conflict: 'a follower had other entries before those that it got',
  staleVote: 'a vote was refused for a stale log',
  needless: 'a pre-vote was refused by one who hears a leader',
  splitVote: 'an election ended without a winner',
  deposed: 'a leader was deposed by a higher term',
  alone: 'a leader stepped down for want of a majority',
  unanswered: 'a leader went with proposals unanswered',
  inherited: 'entries of an earlier term were committed with one of the new',
  snapshot: 'a snapshot was taken',
  installed: 'a snapshot was installed',
  repeated: 'a repeated command was answered from its session',
  changed: 'a change of members was committed',
  undone: 'an uncommitted change of members was overwritten',
  left: 'a leader left the cluster',
  handedOver: 'a follower took over from a leader that had asked it to',
  torn: 'a torn log was cut at the start',
} as const;

/** The minimum number of fixed-variant runs that must reach each mark. */
export const requiredMarks: Readonly<Record<string, number>> = Object.fromEntries(
  Object.values(marks).map((name) => [name, 1]),
);
