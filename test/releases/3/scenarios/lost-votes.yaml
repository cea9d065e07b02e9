name: lost-votes
about: Both kinds of vote of the primary's successor are lost, and the others decide without them.
protocols: [pbft]
steps:
  - link: 1 all --drop 1 --kind prepare,commit
  - submit: set x 1
  - submit: get x
    gives: 1
  - expect: { agreement: held, linearizability: held }
