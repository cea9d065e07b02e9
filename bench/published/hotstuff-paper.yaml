name: hotstuff-paper
about: Four replicas, blocks of 400 empty requests and links of 10 ms, as in the HotStuff paper.
protocols: hotstuff
replicas: 4
delay: 10 ms
jitter: 0%
bandwidth: 10 Gbit/s
costs: free
batch: 400
load: { clients: 16, outstanding: 100, payload: 0 B }
duration: 2 s
