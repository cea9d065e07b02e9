import { ANY, HIGH, LOW, RARE } from "./rates.ts";

// What goes wrong in a view. Targets share these numbers wherever they have the same move.

/** link-faults.ts, barrier.ts and machines/asynchronous.ts: the network in a view before GST. */
export const network = {
  /** That a view stops at one of its phases (barrier.ts), and how many replicas get past that phase. */
  barrier: 0,
  barrierPassedBy: ["none", "one", "one", "some"] as readonly ("none" | "one" | "some")[],
  /** That this phase is the proposal. Such a view changes little, but passes the lead on. */
  barrierAtProposal: LOW,
  /** That a link fault singles out the view's target. Faults that add up at one replica let it know more, or less. */
  hitsTarget: ANY,
  /** That a link fault delays messages instead of losing them. */
  delay: LOW,
  /** To cut off the replica that has executed a batch. In a fork, the others decide without it. */
  isolateAhead: HIGH,
  /** That one replica gets each message first. The others then know as little as possible when it decides. */
  firstReceiver: ANY,
};

/** driver/restarts.ts, for DAGs and machines. Plain nodes use only `between` and `interrupt`. */
export const restarts = {
  /** That replicas restart between two views. Each restart loses the votes that a replica has heard. */
  between: RARE,
  /** That a try restarts replicas instead of firing their short timers, and that it does so with each such timer. */
  interrupt: { tries: 0.4, timers: HIGH },
  /** That they restart within a view. */
  within: RARE,
  /** That they then do so just after they have said something, and not after any step. */
  afterPromise: HIGH,
  /** That this hits all correct replicas, and not only one. One that remembers can save the others. */
  all: ANY,
  /** That they time out before they hear anything. A timeout is the promise not to vote in that view. */
  timeOutFirst: ANY,
  /** That a restarted replica gets what was kept from it, such as a rival proposal or a vote of an old view. */
  tempts: ANY,
};

/** What twins do. */
export const liars = {
  /** That all receivers hear the same twin of a machine. */
  oneTwin: ANY,
  /** That a twin has false memory in a try (plain/false-memory.ts). */
  falseMemory: LOW,
  /** That it then misreads a value that is in the liars' way, any other one, and a kind of certificate. */
  misreads: { unwelcome: 0.5, other: LOW, certificate: LOW },
};

/** plain/forgery: messages that no twin would send. */
export const forgeries = {
  /** That a message for which no rule has asked is the proof of a decision, which is the shortest way to a fork. */
  proof: ANY,
  /** How many views ahead it is. Later ones make replicas jump. */
  viewsAhead: [0, 0, 1, 2],
  /** How often the forger tries until the protocol accepts a lie. */
  attempts: 6,
  /** That a lie is an earlier message with this view's number, and that it then also gets the next sequence number. */
  replay: LOW,
  renumber: ANY,
  /** That such a replay also has a changed field. */
  changeReplay: LOW,
  /** That a proof or an unasked message is only moved to another place, and otherwise stays true. */
  onlyMove: LOW,
  /** That a lie is about another batch in all of its fields. */
  otherBatch: LOW,
  /** That a lie keeps its view and number. A message about another place is usually just ignored. */
  keepPlace: HIGH,
  /** How many fields change. Few flaws need more than one. */
  fields: [1, 1, 2],
  /** That a record, list or certificate is changed inside, and not replaced as a whole. */
  inside: ANY,
  /** That a changed block keeps its id. */
  keepHash: ANY,
  /** That only the chosen field changes, because the protocol might fail to compare it with those that depend on it. */
  alone: LOW,
  /** That another field follows a change from or to null, where nothing shows whether the two belong together. */
  followNull: ANY,
  /** That a liar's own vote in a certificate is a lie, too. */
  insideVote: ANY,
  /** Values come from this many of the latest messages of each kind. Older ones are mostly refused. */
  recent: 8,
  /** That they come from messages of any age instead, and from any field of the same type. */
  anyValue: LOW,
};
