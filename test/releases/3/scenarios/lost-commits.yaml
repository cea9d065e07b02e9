name: lost-commits
about: All commits of the primary are lost, and the others decide without them.
protocols: [pbft]
steps:
  - link: primary all --drop 1 --kind commit
  - submit: set x 1
  - submit: get x
    gives: 1
  - expect: { agreement: held, linearizability: held }
