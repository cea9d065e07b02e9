import type { Line } from "./support.ts";

export type Case = readonly [title: string, expected: "linearizable" | "violated", lines: readonly Line[]];

export const KV: readonly Case[] = [
  ["an empty history", "linearizable", []],
  [
    "a read of the written value",
    "linearizable",
    [
      [0, 1, 2, "set x 1 -> ok"],
      [1, 3, 4, "get x -> 1"],
    ],
  ],
  [
    "a stale read",
    "violated",
    [
      [0, 1, 2, "set x 1 -> ok"],
      [0, 3, 4, "set x 2 -> ok"],
      [1, 5, 6, "get x -> 1"],
    ],
  ],
  [
    "a lost write",
    "violated",
    [
      [0, 1, 2, "set x 1 -> ok"],
      [1, 3, 4, "get x -> -"],
    ],
  ],
  [
    "a value that no client wrote",
    "violated",
    [
      [0, 1, 2, "set x 1 -> ok"],
      [1, 3, 4, "get x -> 7"],
    ],
  ],
  [
    "a value that is written only later",
    "violated",
    [
      [0, 1, 2, "get x -> 1"],
      [1, 3, 4, "set x 1 -> ok"],
    ],
  ],
  [
    "a concurrent read that returns the old value",
    "linearizable",
    [
      [0, 1, 4, "set x 1 -> ok"],
      [1, 2, 3, "get x -> -"],
    ],
  ],
  [
    "a concurrent read that returns the new value",
    "linearizable",
    [
      [0, 1, 4, "set x 1 -> ok"],
      [1, 2, 3, "get x -> 1"],
    ],
  ],
  [
    "a new value that disappears again during the write",
    "violated",
    [
      [0, 1, 9, "set x 1 -> ok"],
      [1, 2, 3, "get x -> 1"],
      [2, 4, 5, "get x -> -"],
    ],
  ],
  [
    "two concurrent reads that return different values",
    "linearizable",
    [
      [0, 1, 9, "set x 1 -> ok"],
      [1, 2, 5, "get x -> 1"],
      [2, 3, 4, "get x -> -"],
    ],
  ],
  [
    "two concurrent writes that appear in both orders",
    "violated",
    [
      [0, 1, 9, "set x 1 -> ok"],
      [1, 1, 9, "set x 2 -> ok"],
      [2, 2, 3, "get x -> 1"],
      [2, 4, 5, "get x -> 2"],
      [2, 6, 7, "get x -> 1"],
    ],
  ],
  [
    "an old value in a read that starts exactly when the write ends",
    "linearizable",
    [
      [0, 1, 2, "set x 1 -> ok"],
      [1, 2, 3, "get x -> -"],
    ],
  ],
  [
    "an unanswered write that is visible later",
    "linearizable",
    [
      [0, 1, null, "set x 1"],
      [1, 5, 6, "get x -> 1"],
    ],
  ],
  [
    "an unanswered write that is never visible",
    "linearizable",
    [
      [0, 1, null, "set x 1"],
      [1, 5, 6, "get x -> -"],
    ],
  ],
  [
    "an unanswered write that takes effect late",
    "linearizable",
    [
      [0, 1, null, "set x 1"],
      [1, 2, 3, "set x 2 -> ok"],
      [1, 4, 5, "get x -> 2"],
      [1, 6, 7, "get x -> 1"],
    ],
  ],
  [
    "an unanswered write that is visible and then disappears",
    "violated",
    [
      [0, 1, null, "set x 1"],
      [1, 2, 3, "get x -> 1"],
      [1, 4, 5, "get x -> -"],
    ],
  ],
  [
    "an unanswered write that takes effect twice",
    "violated",
    [
      [0, 1, null, "set x 1"],
      [1, 2, 3, "get x -> 1"],
      [1, 4, 5, "set x 2 -> ok"],
      [1, 6, 7, "get x -> 1"],
    ],
  ],
  [
    "two equal unanswered writes that both take effect",
    "linearizable",
    [
      [0, 1, null, "set x 1"],
      [2, 1, null, "set x 1"],
      [1, 2, 3, "get x -> 1"],
      [1, 4, 5, "set x 2 -> ok"],
      [1, 6, 7, "get x -> 1"],
    ],
  ],
  [
    "an unanswered write that takes effect before its invocation",
    "violated",
    [
      [1, 1, 2, "get x -> 1"],
      [0, 3, null, "set x 1"],
    ],
  ],
  [
    "an unanswered cas that builds on an unanswered write",
    "linearizable",
    [
      [0, 1, null, "set x 1"],
      [1, 1, null, "cas x 1 2"],
      [2, 3, 4, "get x -> 2"],
    ],
  ],
  [
    "two unanswered cas operations that build on an unanswered write",
    "linearizable",
    [
      [0, 1, null, "set x 1"],
      [1, 1, null, "cas x 1 2"],
      [2, 1, null, "cas x 2 3"],
      [3, 3, 4, "get x -> 3"],
    ],
  ],
  [
    "an unanswered deletion that takes effect",
    "linearizable",
    [
      [0, 1, 2, "set x 1 -> ok"],
      [1, 1, null, "del x"],
      [2, 3, 4, "get x -> -"],
    ],
  ],
  [
    "two successful cas operations on the same value",
    "violated",
    [
      [0, 1, 2, "set x 1 -> ok"],
      [1, 3, 6, "cas x 1 2 -> yes"],
      [2, 3, 6, "cas x 1 3 -> yes"],
    ],
  ],
  [
    "a cas that fails although it expects the right value",
    "violated",
    [
      [0, 1, 2, "set x 1 -> ok"],
      [1, 3, 4, "cas x 1 2 -> no"],
    ],
  ],
  [
    "a value that is deleted twice",
    "violated",
    [
      [0, 1, 2, "set x 1 -> ok"],
      [1, 3, 6, "del x -> deleted"],
      [2, 3, 6, "del x -> deleted"],
    ],
  ],
  [
    "the refusal of an unknown operation",
    "linearizable",
    [
      [
        0,
        1,
        2,
        'frob -> !kv has no operation "frob"; it knows: get <key> | set <key> <value> | del <key> | cas <key> <old> <new> | scan <prefix>',
      ],
    ],
  ],
  ["the refusal of a valid operation", "violated", [[0, 1, 2, "get x -> !no"]]],
  [
    "a lost write to one of two keys",
    "violated",
    [
      [0, 1, 2, "set x 1 -> ok"],
      [0, 1, 2, "set y 1 -> ok"],
      [1, 3, 4, "get x -> 1"],
      [1, 3, 4, "get y -> -"],
    ],
  ],
  [
    "a request with two operations that become visible together",
    "linearizable",
    [
      [0, 1, 9, "set x 1 -> ok ;; set y 1 -> ok"],
      [1, 2, 3, "get x -> - ;; get y -> -"],
      [1, 4, 5, "get x -> 1 ;; get y -> 1"],
    ],
  ],
  [
    "a request of which only one operation is visible",
    "violated",
    [
      [0, 1, 9, "set x 1 -> ok ;; set y 1 -> ok"],
      [1, 2, 3, "get x -> 1 ;; get y -> -"],
    ],
  ],
  [
    "a request that reads its own write",
    "linearizable",
    [
      [0, 1, 2, "set x 1 -> ok ;; get x -> 1 ;; del x -> deleted"],
      [1, 3, 4, "get x -> -"],
    ],
  ],
  [
    "an unanswered request of which only one operation took effect",
    "violated",
    [
      [0, 1, null, "set x 1 ;; set y 1"],
      [1, 2, 3, "get x -> 1"],
      [1, 4, 5, "get y -> -"],
    ],
  ],
  [
    "a scan that misses a key",
    "violated",
    [
      [0, 1, 2, "set aa 1 -> ok"],
      [0, 3, 4, "set ab 2 -> ok"],
      [1, 5, 6, "scan a -> ab=2"],
    ],
  ],
  [
    "a scan that returns every matching key",
    "linearizable",
    [
      [0, 1, 2, "set aa 1 -> ok"],
      [0, 1, 2, "set b 2 -> ok"],
      [1, 5, 6, "scan a -> aa=1"],
    ],
  ],
];

export const COUNTER: readonly Case[] = [
  [
    "two concurrent additions whose sums fit one order",
    "linearizable",
    [
      [0, 1, 4, "add 1 -> 2"],
      [1, 1, 4, "add 1 -> 1"],
      [2, 5, 6, "get -> 2"],
    ],
  ],
  [
    "an addition that counts twice",
    "violated",
    [
      [0, 1, 2, "add 1 -> 1"],
      [2, 5, 6, "get -> 2"],
    ],
  ],
  [
    "two additions that return the same sum",
    "violated",
    [
      [0, 1, 4, "add 1 -> 1"],
      [1, 1, 4, "add 1 -> 1"],
    ],
  ],
  [
    "a sum that can be explained by two unanswered additions",
    "linearizable",
    [
      [0, 1, null, "add 1"],
      [1, 1, null, "add 2"],
      [2, 5, 6, "get -> 3"],
    ],
  ],
  [
    "a sum that cannot be explained by any of the unanswered additions",
    "violated",
    [
      [0, 1, null, "add 1"],
      [1, 1, null, "add 2"],
      [3, 1, null, "add 4"],
      [2, 5, 6, "get -> 8"],
    ],
  ],
];

export const BANK: readonly Case[] = [
  [
    "a transfer that is visible in only one of the accounts",
    "violated",
    [
      [0, 1, 2, "open a 5 -> 5"],
      [0, 3, 4, "open b 0 -> 0"],
      [0, 5, 12, "transfer a b 5 -> 0"],
      [1, 6, 7, "balance a -> 0"],
      [1, 8, 9, "balance b -> 0"],
    ],
  ],
  [
    "money that is spent twice",
    "violated",
    [
      [0, 1, 2, "open a 5 -> 5 ;; open b 0 -> 0"],
      [1, 3, 6, "transfer a b 5 -> 0"],
      [2, 3, 6, "transfer a b 5 -> 0"],
    ],
  ],
  [
    "a total that stays the same during a transfer",
    "linearizable",
    [
      [0, 1, 2, "open a 5 -> 5 ;; open b 0 -> 0"],
      [1, 3, 6, "transfer a b 5 -> 0"],
      [2, 3, 6, "total -> 5"],
    ],
  ],
];
