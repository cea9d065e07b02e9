name: libhotstuff
about: Requests of 1 KiB, links of 1 ms and 10 Gbit/s, as in the measurements of libhotstuff.
protocols: hotstuff
replicas: [16, 32, 64]
delay: 1 ms
jitter: 0%
bandwidth: 10 Gbit/s
costs: free
batch: 400
load: { clients: 16, outstanding: 175, payload: 1 KiB }
duration: 500 ms
