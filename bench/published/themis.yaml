name: themis
about: Requests of 1 KiB, links of 1 ms and 10 Gbit/s, and processors that cost nothing, as in the simulation of Themis.
protocols: pbft
replicas: [16, 32, 64]
delay: 1 ms
jitter: 0%
bandwidth: 10 Gbit/s
costs: free
batch: 400
load: { clients: 16, outstanding: 50, payload: 1 KiB }
duration: 700 ms
