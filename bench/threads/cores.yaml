name: cores
about: How much would threads that check signatures help a replica?
replicas: [4, 16]
# 1 each: no further thread; 2 each: one; 4 each: three (docs/design/performance.md#cpu-time).
cores: 4 each
# In microseconds. The first five costs come from bft experiment calibrate.
costs: ./bench/threads/costs.json
load: { clients: [1, 16, 200] }
duration: 2 s
