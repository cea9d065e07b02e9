import { constants, type PerformanceNodeEntry, PerformanceObserver } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";
import { getOrCreate, type Service } from "@bft/core";
import type { ReplicaStatus } from "../admin/status.ts";

export function timedService(service: Service, onExecuted: (ms: number) => void): Service {
  const { builder } = service;
  const versions = new WeakMap<Service, Service>();
  return {
    name: service.name,
    usage: service.usage,
    migrate: (store, steps) => service.migrate?.(store, steps),
    builder: builder && {
      ...builder,
      serviceOf: (version, code) => {
        const built = builder.serviceOf(version, code);
        return getOrCreate(versions, built, () => timedService(built, onExecuted));
      },
    },
    execute: (store, operation, context) => {
      const began = performance.now();
      try {
        return service.execute(store, operation, context);
      } finally {
        onExecuted(performance.now() - began);
      }
    },
  };
}

const ALMOST_FULL = 0.75;

type Memory = ReplicaStatus["memory"];

/** Warns before the heap is full. Measures only after full garbage collections, so that garbage doesn't count. */
export function watchHeap(onAlmostFull: (used: Memory) => void, heapLimitBytes = getHeapStatistics().heap_size_limit) {
  let heapAlmostFull = false;
  const observer = new PerformanceObserver((list) => {
    const kinds = list.getEntries().map((entry) => (entry as PerformanceNodeEntry).detail.kind);
    if (!kinds.includes(constants.NODE_PERFORMANCE_GC_MAJOR)) return;
    const wasAlmostFull = heapAlmostFull;
    heapAlmostFull = getHeapStatistics().used_heap_size > ALMOST_FULL * heapLimitBytes;
    if (heapAlmostFull && !wasAlmostFull) onAlmostFull(memory());
  });
  observer.observe({ entryTypes: ["gc"] });
  return memory;

  function memory(): Memory {
    const heapUsedBytes = getHeapStatistics().used_heap_size;
    return { residentBytes: process.memoryUsage.rss(), heapUsedBytes, heapLimitBytes, heapAlmostFull };
  }
}
