#!/bin/sh
# A sweep in 20 shards, each of which resumes if it is requeued. Submit it with `sbatch slurm.sh`.
#SBATCH --job-name=sweep
#SBATCH --array=0-19
#SBATCH --cpus-per-task=4
#SBATCH --time=04:00:00
#SBATCH --requeue
export RAYON_NUM_THREADS="$SLURM_CPUS_PER_TASK"
exec workload-fuzz sweep --all --seeds 1..=4000000 \
  --shard-index "$SLURM_ARRAY_TASK_ID" --shard-count "$SLURM_ARRAY_TASK_COUNT" \
  --resume "$SLURM_SUBMIT_DIR/shard-$SLURM_ARRAY_TASK_ID.jsonl"
