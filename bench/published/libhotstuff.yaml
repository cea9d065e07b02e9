name: libhotstuff
about: Requests of 1 KiB, links of 1 ms and 10 Gbit/s, as in the measurements of libhotstuff.
protocols: hotstuff
replicas: [16, 32, 64]
delay: 1 ms
jitter: 0%
bandwidth: 10 Gbit/s
costs: free
batch: 400
# The published runs have 175 open requests for each client, which is more than the request pool of a replica holds.
load: { clients: 16, outstanding: 150, payload: 1 KiB }
duration: 500 ms
