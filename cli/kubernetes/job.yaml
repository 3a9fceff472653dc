# A sweep in 20 shards. See docs/cli.md. Pods on several nodes write to the volume.
# No image is published. Build one at the root of a checkout, and put its name below:
#
#     git archive HEAD | docker build -f cli/kubernetes/Dockerfile -t registry.example/workload-fuzz:latest -
#     docker push registry.example/workload-fuzz:latest
#     kubectl apply -f cli/kubernetes/job.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: sweep-results
spec:
  accessModes: [ReadWriteMany]
  resources:
    # Twice what the rows of 4,000,000 seeds need.
    requests: { storage: 24Gi }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: sweep
spec:
  completionMode: Indexed
  completions: 20
  parallelism: 20
  # Retry evictions only. A shard that finds a failure stays failed while the others continue.
  backoffLimitPerIndex: 5
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions: [{ type: DisruptionTarget }]
      - action: FailIndex
        onExitCodes: { containerName: fuzz, operator: In, values: [2, 3, 4, 6, 70, 101] }
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: fuzz
          image: registry.example/workload-fuzz:latest
          command: [sh, -c]
          args:
            - >-
              exec workload-fuzz sweep --all --seeds 1..=4000000
              --shard-index "$JOB_COMPLETION_INDEX" --shard-count 20
              --resume "/results/shard-$JOB_COMPLETION_INDEX.jsonl"
          env:
            # Otherwise a pod starts a thread for every core of its node.
            - name: RAYON_NUM_THREADS
              valueFrom: { resourceFieldRef: { resource: requests.cpu } }
          resources:
            requests: { cpu: "4", memory: 1Gi }
          volumeMounts:
            - { name: results, mountPath: /results }
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: sweep-results }
