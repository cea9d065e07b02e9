name: double-sign
about: A validator signs twice, the evidence gets into a block, and the chain goes on.
steps:
  - submit: before=1
    within: 30s
  - byzantine: 1
    say: A twin with the same key votes differently.
  - expect: { evidence: 1 }
  - submit: during=2
    within: 30s
    say: The application has seen the evidence.
  - byzantine: 1 off
  - submit: after=3
    within: 30s
