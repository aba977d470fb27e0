package io.balsa.raft.coordination;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Keeps one {@linkplain ClusterMap#localCopy local copy} of each map. Thread-safe. */
@NullMarked
final class LocalCopies {
  private final RequestSender sender;
  private final Map<String, Copy> copies = new ConcurrentHashMap<>();

  LocalCopies(RequestSender sender) {
    this.sender = sender;
  }

  /** Returns a future for one caller, which can cancel it. */
  CompletableFuture<Map<String, String>> get(String map) {
    return copies
        .compute(map, (_, old) -> old == null || old.watch.hasEnded() ? new Copy(map) : old)
        .share();
  }

  void clear() {
    copies.clear();
  }

  private final class Copy {
    private final String map;
    private final MapWatch watch;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final Set<DependentFuture<Map<String, String>>> callers = ConcurrentHashMap.newKeySet();

    Copy(String map) {
      this.map = map;
      watch = new MapWatch(sender, map, _ -> {});
    }

    CompletableFuture<Map<String, String>> share() {
      if (!isStarted.getAndSet(true)) {
        sender.guard().whenComplete(watch.loaded(), this::onLoaded);
        watch.start();
      }
      DependentFuture<Map<String, String>> result = new DependentFuture<>();
      callers.add(result);
      result.whenComplete((_, _) -> callers.remove(result));
      switch (watch.loaded().state()) { // onLoaded may have missed this caller
        case SUCCESS -> result.complete(watch.loaded().resultNow());
        case FAILED -> result.completeExceptionally(watch.loaded().exceptionNow());
        case CANCELLED -> result.cancel(false);
        case RUNNING -> {}
      }
      return result;
    }

    private void onLoaded(Map<String, String> copy, @Nullable Throwable failure) {
      if (failure != null) {
        watch.close();
        copies.remove(map, this);
      }
      // The callback of one caller may block, so only the last one runs on this thread.
      List<DependentFuture<Map<String, String>>> waiting = List.copyOf(callers);
      for (var caller : waiting) {
        if (caller == waiting.getLast()) {
          caller.finish(copy, failure);
        } else {
          sender.access().offload(() -> caller.finish(copy, failure));
        }
      }
    }
  }
}
