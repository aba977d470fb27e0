package io.balsa.raft.testkit.simulation;

import io.balsa.raft.status.NodeStatus.Condition;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/**
 * Finds resources that an idle node has not released: entries of collections, used budgets, and
 * pending futures.
 *
 * <ul>
 *   <li>Covers each field of the library that is reachable from a node, so new classes need no
 *       change here.
 *   <li>A field that is not empty in an idle node must be listed in {@link #RESIDENT}.
 * </ul>
 */
final class IdleState {
  /** Fields that hold state and not pending work. Each one has a bound. */
  private static final Set<String> RESIDENT =
      Set.of(
          // expired permits without a chunk, until the next download
          "DownloadLimiter.permits",
          // one for each open session, and one for the commands without a session
          "RollbackBudget.senders",
          // for a few minutes
          "UndoneCommands.byHash",
          // until the next command
          "FailedCommands.failedAt",
          // until the next rollback
          "Skips.byCommand",
          // the option balsa.skip
          "ReplicatedStateMachine.skipped",
          // abandoned uploads, until the next one
          "UploadLimiter.uploads",
          // members and their known state
          "ConfigurationHistory.items",
          "EarlierAcknowledgements.latest",
          "Leader.firstRounds",
          "Leader.progress",
          "Membership.connected",
          "FollowerMonitor.unreachable",
          "Membership.current",
          "Membership.incarnations",
          "Membership.incarnationsWithLog",
          "FollowerMonitor.followers",
          "ReplicationTimes.followers",
          "Raft.knownIncarnations",
          "Reconfiguration.identifiedInTerm",
          "Reports.byMember",
          "SnapshotScheduler.furthest",
          "SnapshotSources.snapshots",
          // the groups of a host, and their members on other hosts
          "HostLink.channels",
          "HostLink.groups",
          "HostLink.addresses",
          "GroupLifecycle.nodes",
          "OpenStateMachines.byGroup",
          "GroupLink.own",
          "HostLink.processes",
          "GroupLink.peers",
          "GroupLink.remotes",
          // the groups that have left a host
          "DepartureFile.departures",
          "Departures.deletedNames",
          "Departures.predecessors",
          "Departures.moved",
          "Departures.tombstones",
          // the state machine and its decorators
          "RaftNode.modules",
          "ReplicatedStateMachine.modules",
          // the entries of maps
          "ChangeLog.changes",
          "ChangeLog.removals",
          "MapTable.bySession",
          // the kinds of log lines of one minute
          "LogLimiter.permitted",
          // snapshots of interrupted backups, for a minute
          "BackupSnapshots.keptUntil",
          "FileSnapshots.kept",
          // the terms and the snapshot positions in the log
          "RetainedLog.snapshots",
          "RaftLog.termStarts",
          // the actions for the end of open sessions
          "EndNotifier.notices",
          // the history of the node
          "EventRecorder.events",
          "EventRecorder.latest",
          // recent moments, for leases and stale reads
          "LeaderLease.rounds",
          "StalenessTracker.points",
          // replicated sessions; those of ended clients expire with the next session request
          "ClientSessions.sessions", // of propose
          "KeptResults.results",
          "KeptResults.largeResults",
          "LargeCommands.commands",
          "SessionTable.sessions",
          "SessionQuota.sessions",
          // threads, listeners, files, and file operations that start on demand
          "CallbackExecutor.workers",
          "PooledRunner.ended",
          "RunnerPool.idle",
          "RunnerPool.periodic",
          "RunnerPool.consumers",
          "RunnerPool.workers",
          "ListenerNotifier.recipients",
          "SegmentPreallocator.reusable",
          "GroupIndex.runs",
          "GroupLogState.configurations",
          "GroupTable.groups",
          "GroupTable.names",
          "SharedDirectoryStorage.open",
          "HostLink.absences",
          "RecordLog.groups",
          "RecordLog.numbers",
          "Journal.records",
          "RunOnceTask.done");

  /** Names of numbers that count pending work. */
  private static final Pattern COUNTER =
      Pattern.compile("(?i).*(taken|pending|inFlight|waiting|queued|outstanding|openFiles).*");

  private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<Object> open = new ArrayDeque<>();
  private final Set<String> leaks = new TreeSet<>();

  private IdleState() {}

  /** Returns the fields that have not settled. */
  static List<String> leaksOf(Object... roots) {
    IdleState state = new IdleState();
    for (Object root : roots) {
      state.visit(root);
    }
    while (!state.open.isEmpty()) {
      state.inspect(state.open.remove());
    }
    return List.copyOf(state.leaks);
  }

  private void visit(Object value) {
    if (value instanceof Collection<?> c) {
      new ArrayList<>(c).forEach(this::visit);
    } else if (value instanceof Map<?, ?> m) {
      new ArrayList<>(m.values()).forEach(this::visit);
    } else if (value instanceof AtomicReference<?> r) {
      visit(r.get());
    } else if (value instanceof Optional<?> o) {
      o.ifPresent(this::visit);
    } else if (value instanceof Object[] array) {
      for (Object element : array) {
        visit(element);
      }
    } else if (value != null && isOfTheLibrary(value.getClass()) && visited.add(value)) {
      open.add(value);
    }
  }

  private static boolean isOfTheLibrary(Class<?> type) {
    String name = type.getName();
    return name.startsWith("io.balsa.raft.")
        && !name.startsWith("io.balsa.raft.model.")
        && !name.startsWith("io.balsa.raft.test")
        && !name.startsWith("io.balsa.raft.examples.")
        && !type.isEnum()
        && !type.isHidden();
  }

  private void inspect(Object object) {
    for (Class<?> type = object.getClass(); isOfTheLibrary(type); type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          inspect(type.getSimpleName() + "." + field.getName(), field, object);
        }
      }
    }
  }

  private void inspect(String name, Field field, Object object) {
    Object value;
    try {
      field.setAccessible(true);
      value = field.get(object);
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
    if (!object.getClass().isRecord() && !RESIDENT.contains(name) && !isEmpty(field, value)) {
      leaks.add(name);
    }
    visit(value);
  }

  private static boolean isEmpty(Field field, Object value) {
    if (value instanceof Map<?, ?> m && m.keySet().equals(Set.of(Condition.COMMAND_SKIPPED))) {
      return true; // this warning outlasts a run
    } else if (value instanceof Collection<?> c) {
      return c.isEmpty();
    } else if (value instanceof Map<?, ?> m) {
      return m.isEmpty();
    } else if (value instanceof CompletableFuture<?> f) {
      return f.isDone();
    } else if (value instanceof Number n) {
      return n.longValue() == 0 || !COUNTER.matcher(field.getName()).matches();
    }
    return true;
  }
}
