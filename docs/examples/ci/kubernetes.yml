# A job for Kubernetes that splits bft test into forty shards (docs/testing/ci.md).
# Kubernetes numbers the pods from 0, but shards begin at 1, so the command adds 1. The end of the command keeps
# Kubernetes from repeating a shard because of a finding; leave that out for an experiment.
# All pods must be able to write to the volume, on which you then merge.
apiVersion: batch/v1
kind: Job
metadata: { name: bft }
spec:
  completionMode: Indexed
  completions: 40
  parallelism: 40
  template:
    spec:
      restartPolicy: OnFailure
      containers:
        - name: bft
          image: registry.example.com/bft
          workingDir: /work
          command: [sh, -c, 'bft test ./mine.ts --jobs 1 --seed 7 --shard "$((JOB_COMPLETION_INDEX + 1))/40" || [ $? = 1 ]']
          resources: { requests: { cpu: "1", memory: 4Gi } }
          volumeMounts: [{ name: work, mountPath: /work }]
      volumes: [{ name: work, persistentVolumeClaim: { claimName: work } }]
