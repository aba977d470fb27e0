package io.balsa.raft.internal;

import io.balsa.raft.ClosedException;
import io.balsa.raft.CorruptDataException;
import io.balsa.raft.NodeEvent.Kind;
import io.balsa.raft.NodeStatus;
import io.balsa.raft.NodeStatus.Condition;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftListener;
import io.balsa.raft.core.Effects;
import io.balsa.raft.core.Event;
import io.balsa.raft.core.Raft;
import io.balsa.raft.core.RaftOptions;
import io.balsa.raft.core.RandomSource;
import io.balsa.raft.internal.monitor.DecisionLogger;
import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.internal.monitor.HealthMonitor;
import io.balsa.raft.internal.monitor.JfrPublisher;
import io.balsa.raft.internal.monitor.LeaderLoss;
import io.balsa.raft.internal.monitor.Measurements;
import io.balsa.raft.internal.session.LogClock;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Operation;
import io.balsa.raft.model.RecoveredLog;
import io.balsa.raft.model.Role;
import io.balsa.raft.spi.Environment;
import io.balsa.raft.spi.LogStore;
import io.balsa.raft.spi.Packet;
import io.balsa.raft.spi.ServiceFuture;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The event loop of a node, and the only caller of the algorithm. It has no thread of its own and
 * never blocks.
 *
 * <ul>
 *   <li>One {@link #poll} handles all waiting events. Therefore, many proposals share a step, a
 *       message and a sync under load.
 *   <li>In a host, a poll that only replicates entries leaves the status, the members and the
 *       snapshots to the next tick. Their data for all groups exceeds the caches of a processor.
 *   <li>{@code log} is a {@link ClosedLog} while the storage is not open.
 * </ul>
 */
public final class NodeLoop {
  private static final LoopEvent WAKE = new LoopEvent.Wake();

  private static final Event TICK = new Event.Tick();

  /** The time without a poll after which the event loop counts as blocked, in election timeouts. */
  private static final int SILENCE = 2;

  /** The silence after which the node is not live, in election timeouts and at least in seconds. */
  private static final int STOPPED = 30;

  private static final String SILENT =
      "the event loop of the node does not run: its thread is blocked, or the process has no"
          + " memory or processor time left. Restart the"
          + " process if this continues";

  private static final NodeStatus.Health UNKNOWN_ROLES =
      new NodeStatus.Health(
          NodeStatus.State.OUTDATED,
          "some members have a role of a later release of the library, so this node cannot lead:"
              + " restart it with that release");

  private final NodeSettings settings;
  private final RaftOptions options;
  private final RandomSource electionTimeouts;
  private final NodeContext context;
  private final Mailbox<LoopEvent> mailbox;
  private final Environment environment;
  public final StalenessTracker stalenessTracker;
  private final ReadDispatcher reads;
  private final RequestRouter requests;
  private final ReplicaCoordinator replicas;
  private final Membership membership;
  private final LogClock clock;
  private final EventRecorder events;
  private final Measurements measurements;
  private final DecisionLogger decisions;
  private final JfrPublisher jfr;
  private final ListenerNotifier listeners;
  private final HealthMonitor health;
  private final GroupRest rest;
  private final ClosingNotice closing;
  private final boolean isInHost;
  private final long tickNanos;

  /** The number of ticks that this node handles at once. In a host, many groups have ticks. */
  private final int ticksAtOnce;

  /** The duration of a call of user code from which on the call counts as blocked. */
  private final long blockedTicks;

  /** The future that completes when the node can serve requests for the first time. */
  public final CompletableFuture<Void> ready = new CompletableFuture<>();

  private LogState log;
  private long lastTickAt;

  /** Whether this node has only served requests and replicated entries since the latest status. */
  private boolean isRoutine;

  /** The time of the event loop, in ticks. It stands still while the group rests. */
  private long now;

  private long reopenAt = Long.MAX_VALUE;
  private NodeId lastLeader;
  private Configuration lastConfiguration;
  private boolean lostConnectionToLeader;
  private long leaderKnownAt;
  private CompletableFuture<Void> drained;
  private RequestFuture.OfOperation handover;
  private long leaveLeadershipAt;

  /** The events that were taken from the mailbox. An error can interrupt them. */
  private List<LoopEvent> arrived = List.of();

  private int nextArrived;

  /** An unexpected error, until the node has failed because of it. */
  private volatile Throwable error;

  private boolean hasFailedAgain;

  private volatile LogStore openStore;
  private volatile NodeStatus status;
  private volatile long publishedAt;
  private volatile boolean isSilenceLogged;

  /**
   * Creates the event loop for an open log.
   *
   * @throws IOException if the storage fails
   */
  NodeLoop(NodeContext context, Mailbox<LoopEvent> mailbox, LogStore store) throws IOException {
    this.context = context;
    this.mailbox = mailbox;
    settings = context.settings();
    events = context.events();
    measurements = context.measurements();
    tickNanos = settings.tickNanos();
    isInHost = context.link().reportsSilence();
    options = isInHost ? settings.raftOptions().inHost() : settings.raftOptions();
    environment = settings.environment();
    electionTimeouts = new SplittableRandom(environment.random().nextLong())::nextInt;
    clock =
        new LogClock(
            context.applier().state::logTime,
            environment::nanoTime,
            () -> environment.timeOfDay().toEpochMilli(),
            settings.electionTimeout().toNanos());
    stalenessTracker = new StalenessTracker(environment);
    reads = new ReadDispatcher(context.applier(), stalenessTracker);
    replicas = new ReplicaCoordinator(context);
    membership = new Membership(settings, events, store, context.link());
    requests = new RequestRouter(context, membership, reads);
    decisions = new DecisionLogger(events, measurements);
    jfr = new JfrPublisher(settings.node(), measurements);
    listeners = new ListenerNotifier(events, context.callbacks()::executeFirst);
    blockedTicks = 2L * options.electionTicks();
    health =
        new HealthMonitor(
            events,
            context.applier().userCode,
            context.disk(),
            context.link()::warning,
            options.electionTicks());
    rest = new GroupRest(context, clock, requests.openRequests, health);
    closing = new ClosingNotice(context);
    ticksAtOnce = isInHost ? options.heartbeatTicks() - 1 : 1;
    lastTickAt = environment.nanoTime();
    String divergence = store.divergence(); // reads the disk, so before the log says "started"
    open(store);
    if (!divergence.isEmpty()) {
      NodeStatus.Health diverged = new NodeStatus.Health(NodeStatus.State.DIVERGED, divergence);
      context.applier().suspend(diverged);
      health.onSuspended(diverged);
    }
    publish();
  }

  /**
   * Returns the latest status. After an unexpected error, and while the event loop is silent, the
   * caller determines the health, because the event loop may be unable to. Thread-safe.
   */
  public NodeStatus status() {
    Throwable thrown = error;
    if (thrown != null && status.role() != Role.STOPPED) {
      return statusWith(new NodeStatus.Health(NodeStatus.State.FAILED, describe(thrown)));
    }
    if (status.health().state() == NodeStatus.State.OK && hasMissedProblem()) {
      mailbox.put(WAKE); // the periodic check needs a clock and a free thread
    }
    if (!isSilent()) {
      return status;
    }
    if (!isSilenceLogged) { // here, because the threads for callbacks may be blocked too
      isSilenceLogged = true;
      events.warn(Kind.PAUSE, SILENT);
    }
    long unit = Math.max(settings.electionTimeout().toNanos(), TimeUnit.SECONDS.toNanos(1));
    Condition condition =
        silentNanos() > STOPPED * unit ? Condition.LOOP_STOPPED : Condition.LOOP_SILENT;
    List<NodeStatus.Problem> problems = List.of(new NodeStatus.Problem(condition, SILENT));
    return statusWith(new NodeStatus.Health(NodeStatus.State.BLOCKED, "", "", problems));
  }

  private boolean hasMissedProblem() {
    return rest.isResting() && listeners.needsTicks()
        || !context.link().warning().equals(status.health().warning());
  }

  private NodeStatus statusWith(NodeStatus.Health now) {
    return ClosedLog.forNow(context, now).status(status, now);
  }

  private static String describe(Throwable unexpected) {
    return unexpected instanceof Error
        ? "an error has ended the node: " + unexpected + ". Restart the process"
        : "internal error, please report: " + unexpected;
  }

  private boolean isSilent() {
    return silentNanos() > SILENCE * settings.electionTimeout().toNanos()
        && status.role() != Role.STOPPED;
  }

  /** The rest comes first, because the last status is old until the rest ends. */
  private long silentNanos() {
    return Math.abs(
        rest.isResting() ? mailbox.silentNanos() : environment.nanoTime() - publishedAt);
  }

  /**
   * Informs the listeners that do not know the latest state. Ends the leadership for them, and old
   * sessions, while the event loop is silent, because other nodes have taken over by then. When the
   * event loop continues, it publishes its own state again. Called periodically by a thread for
   * callbacks.
   */
  public void checkListeners() {
    boolean isSilent = isSilent();
    if (isSilent || error != null) {
      listeners.update(0, status());
      context.sessions().endUnconfirmed();
      mailbox.wakeReader(); // a node at rest has no ticks
    }
    listeners.repeat();
    if (rest.isResting()) {
      checkAtRest();
    }
    if (!isSilent) {
      isSilenceLogged = false;
    }
  }

  /** Adds a listener, and ends the rest, because its first calls may block. Thread-safe. */
  public void addListener(RaftListener listener) {
    listeners.add(listener);
    mailbox.put(WAKE);
  }

  /** A node at rest has no ticks, so it would not notice these problems. */
  private void checkAtRest() {
    clock.tick();
    if (openStore.hasFailed()) {
      context.writer().put(new LogWriter.Task.Inspect()); // reports the failure
    } else if (hasMissedProblem()
        || context.disk().hasRecovered()
        || status.health().problem().isEmpty() && !openStore.warning().isEmpty()) {
      mailbox.put(WAKE);
    }
  }

  /** Returns whether this node needs no ticks until the next event; thread-safe. */
  public boolean isResting() {
    return rest.isResting();
  }

  public UUID clusterId() {
    return membership.clusterId();
  }

  void poll() {
    if (!isRoutine && rest.isResting()) {
      publishedAt = environment.nanoTime(); // the rest, which may end now, was no silence
    }
    Throwable thrown = error;
    boolean hasEnded = log.hasEnded();
    isRoutine &= thrown == null;
    if (thrown != null && !hasEnded) {
      fail(describe(thrown), thrown);
    }
    handleEvents();
    if (!isRoutine) {
      leaveServiceIfDiverged();
    }
    requests.route(log);
    tick();
    perform();
    context.outcomes().send();
    mailbox.setGathering(log.gathers());
    if (!isRoutine) {
      endPoll(thrown, hasEnded);
    }
  }

  private void endPoll(Throwable thrown, boolean hasEnded) {
    publish();
    if (thrown != null) {
      if (hasEnded) {
        fail(describe(thrown), thrown);
      }
      error = null; // only now, because the status names it
    }
    if (log.leads()) {
      closing.onLeading(now);
    }
    if (drained != null && isDrained()) {
      drained.complete(null);
    }
    if (rest.isResting()) {
      mailbox.rest(rest.nanos());
    } else {
      isRoutine = isInHost && drained == null && log instanceof OpenLog open && isStable(open);
    }
  }

  /** Returns whether a commit changes neither the members nor the leadership. */
  private static boolean isStable(OpenLog open) {
    return open.raft.commitIndex() >= open.raft.configurationIndex()
        && (!open.leads() || open.leadershipTerm() > 0);
  }

  // ---- events

  /** Also handles the events that an error has interrupted. */
  private void handleEvents() {
    handleArrived();
    arrived = mailbox.take();
    handleArrived();
  }

  private void handleArrived() {
    while (nextArrived < arrived.size()) {
      handle(arrived.get(nextArrived++));
    }
    arrived = List.of();
    nextArrived = 0;
  }

  private void handle(LoopEvent event) {
    isRoutine &= isRoutine(event);
    if (!isRoutine && rest.endsBy(event, log)) {
      lastTickAt = environment.nanoTime(); // the group was at rest, so it missed no ticks
    }
    if (event instanceof Proposal proposal) {
      requests.add(proposal);
    } else if (event instanceof ReadRequest<?> read) {
      requests.add(read, log);
    } else if (event instanceof LoopEvent.Execute request) {
      requests.execute(request, log);
    } else if (event instanceof LoopEvent.PacketReceived m) {
      onPacket(m.from(), m.packet());
    } else if (event instanceof LoopEvent.PeerIdentified m) {
      if (membership.onPeerIdentified(m.node(), m.incarnation(), m.hasLog())) {
        log.step(new Event.PeerIdentified(m.node(), m.incarnation()));
        bootstrapIfReady();
      }
    } else if (event instanceof LoopEvent.Disconnected m) {
      onDisconnected(m.peer());
    } else {
      handleLifecycleEvent(event);
    }
  }

  private static boolean isRoutine(LoopEvent event) {
    if (event instanceof LoopEvent.PacketReceived m) {
      return m.packet() instanceof Packet.Raft
          || m.packet() instanceof Packet.Proposals
          || m.packet() instanceof Packet.Outcomes;
    }
    return event instanceof Proposal
        || event instanceof LoopEvent.Persisted
        || event instanceof ReadRequest;
  }

  private void handleLifecycleEvent(LoopEvent event) {
    if (event instanceof LoopEvent.Failed m) {
      fail(m.problem(), m.cause());
    } else if (event instanceof LoopEvent.StorageOpened m) {
      onStorageOpened(m);
    } else if (event instanceof LoopEvent.ReopenFailed m) {
      onReopenFailed(m.cause());
    } else if (event instanceof LoopEvent.Suspended m) {
      health.onSuspended(m.health());
    } else if (event instanceof LoopEvent.Drain m) {
      drained = m.drained();
      rest.forbid();
      if (log.leads()) {
        handover = new RequestFuture.OfOperation(ServiceFuture.IN_PLACE, 0);
        leaveLeadership(null, handover);
      }
    } else if (event instanceof LoopEvent.Close) {
      close();
    } else {
      Throwable failure = log.handle(event, now);
      if (failure != null) {
        onStorageFailed(failure);
      }
    }
  }

  private void onPacket(NodeId from, Packet packet) {
    if (packet instanceof Packet.Proposals m) {
      m.proposals().forEach(proposal -> requests.onForwarded(from, proposal, log));
    } else if (packet instanceof Packet.Outcomes m) {
      requests.onOutcomes(m.outcomes());
    } else if (packet instanceof Packet.Execute m) {
      requests.onForwarded(from, m.id(), m.operation(), log);
    } else if (packet instanceof Packet.ReplicaReport m) {
      replicas.onReport(from, m);
      log.step(new Event.LagReported(from, m.lags()));
      if (m.downloadFails()) {
        log.step(new Event.DownloadFailed(from));
      }
    } else if (packet instanceof Packet.Rest m) {
      rest.receive(from, m, log);
    } else if (packet instanceof Packet.Closing m && m.isConfirmation()) {
      closing.onConfirmed(from);
    } else if (packet instanceof Packet.Closing) {
      requests.onClosing(from, log);
    } else {
      log.receive(from, packet, now);
    }
  }

  private void onDisconnected(NodeId peer) {
    lostConnectionToLeader |= peer.equals(lastLeader);
    membership.disconnected(peer);
    replicas.onDisconnected(peer);
    requests.onDisconnected(peer);
    log.onDisconnected(peer, now);
  }

  // ---- time

  /**
   * After a pause of the process or the machine, the missed ticks are limited to a heartbeat
   * interval. They are enough to end old leases and promises. A clock that went far back counts as
   * a pause, too.
   */
  private void tick() {
    long nanoTime = environment.nanoTime();
    if (isRoutine && Math.abs(nanoTime - lastTickAt) < ticksAtOnce * tickNanos) {
      return;
    }
    isRoutine = false;
    if (rest.endsByTime(nanoTime, log)) {
      lastTickAt = nanoTime;
    } else if (rest.isResting()) {
      log.tick(now); // the last packets before the rest can change the status
      return;
    }
    long passed = nanoTime - lastTickAt;
    long behind = passed / tickNanos;
    if (Math.abs(behind) < ticksAtOnce || LogClock.isJitter(passed)) {
      return;
    }
    lastTickAt += behind * tickNanos;
    long ticks = Math.min(Math.abs(behind), options.heartbeatTicks());
    String callbackProblem = context.callbacks().tick(ticks, blockedTicks);
    if (log.hasEnded()) {
      requests.openRequests.expire(nanoTime); // the state machine may block some
      context.sessions().tick();
      return;
    }
    if (now >= options.electionTicks()) { // before, the process still loads classes
      measurements.resumed(passed);
    }
    clock.tick();
    check(nanoTime, ticks, callbackProblem);
    requests.retry(log);
    rest.tick(log, now); // after everything that can append entries, and before the next heartbeat
    for (long i = 0; i < ticks && !rest.isResting(); i++) {
      now++;
      log.step(TICK);
    }
  }

  /** Looks for everything that depends on the time, or that no event reports. */
  private void check(long nanoTime, long ticks, String callbackProblem) {
    jfr.tick(nanoTime, status);
    ReadRequest<?> query = context.applier().running; // first, because it may end meanwhile
    health.tick(ticks);
    health.set(Condition.CALLBACKS_BLOCKED, callbackProblem);
    health.set(Condition.TASK_FAILED, listeners.tick(ticks, blockedTicks));
    health.set(Condition.SESSIONS_FULL, context.applier().state.sessions().problem());
    health.set(Condition.SNAPSHOT_FAILED, log.snapshotProblem());
    if (log instanceof OpenLog) { // a failed disk is neither slow nor normal
      context.disk().tick(ticks, openStore.hasFailed());
    }
    if (query != null && !health.canApply()) {
      query.blocksNode();
    }
    log.tick(now);
    health.set(Condition.RESULTS_DIFFER, replicas.disagreement());
    leaveLeadershipIfStuck();
    measurements.timedOut(requests.expire(nanoTime, now, log, health.isDiverged()), status);
    String reported = context.applier().state.takeProblem();
    if (reported != null && status.ready().ok()) { // else the command may be old
      health.report(reported);
    }
    health.checkProgress(
        ticks, status, context.applier().state.timerDelay(), requests.cutOffReason(log, now));
    context.sessions().tick(); // last, because an expired request names the reason
    if (now >= reopenAt) {
      reopenAt = Long.MAX_VALUE;
      context.writer().put(new LogWriter.Task.Reopen());
    }
  }

  /**
   * Transfers the leadership if the state machine of this node does not respond or is far behind.
   */
  private void leaveLeadershipIfStuck() {
    if (!(log instanceof OpenLog open) || !open.leads() || now < leaveLeadershipAt) {
      return;
    }
    boolean isStuck = !health.canApply() || replicas.isCatchingUp(open);
    NodeId next = isStuck ? replicas.successor(open.raft) : null;
    if (next != null) {
      leaveLeadershipAt = now + options.electionTicks();
      leaveLeadership(next, Completion.NONE);
    }
  }

  private void leaveLeadership(NodeId next, Completion completion) {
    log.step(new Event.MustLeave());
    log.execute(new LoopEvent.Execute(new Operation.TransferLeadership(next), completion));
  }

  // ---- effects

  private void perform() {
    if (log instanceof OpenLog open) {
      perform(open);
    }
  }

  private void perform(OpenLog open) {
    Effects effects = open.perform(now);
    isRoutine &=
        effects.isRoutine()
            && open.configuration() == lastConfiguration
            && Objects.equals(open.leader(), lastLeader);
    if (isRoutine) {
      return;
    }
    if (effects.failure() == null) {
      open.advanceSnapshots(now);
    }
    membership.update(open.raft, now);
    effects.notable().forEach(d -> decisions.write(d, open.leader()));
    NodeId leader = open.leader();
    events.setTerm(open.raft.term(), leader);
    if (effects.failure() != null) {
      fail(effects.failure(), null);
      return;
    }
    boolean isNew = leader != null && !leader.equals(lastLeader);
    if (isNew) {
      measurements.foundLeader(open.leads());
      events.debug(Kind.LEADER, "the leader is node " + leader);
    } else if (leader == null && lastLeader != null) {
      requests.onLeaderLost(now);
      measurements.lostLeader(lostConnectionToLeader ? LeaderLoss.CONNECTION : LeaderLoss.SILENCE);
      events.debug(Kind.LEADER, "lost the leader, node " + lastLeader);
    }
    lastLeader = leader;
    lastConfiguration = open.configuration();
    lostConnectionToLeader = false;
    if (isNew) {
      leaderKnownAt = now;
      open.read(List.of(), false); // asks for the commit index
      requests.onNewLeader(open);
      perform();
    }
  }

  /**
   * The version of the state machine becomes active soon after the first election of a new cluster.
   * Callers of {@code ready()} wait for it for up to an election timeout.
   */
  private void completeReady() {
    boolean isActive = context.applier().state.version() >= settings.version();
    boolean hasWaited = now - leaderKnownAt >= options.electionTicks();
    if (status.ready().ok() && (isActive || hasWaited)) {
      ready.complete(null);
    } else if (status.health().state() == NodeStatus.State.OUTDATED) {
      ready.completeExceptionally(new NotExecutedException(status.health().problem()));
    }
  }

  /**
   * Stops the algorithm, because an entry that only this node and a lost leader have stored would
   * need this node as the leader. The peers still reach the node, and learn why it is silent.
   */
  private void leaveServiceIfDiverged() {
    if (health.isDiverged() && log instanceof OpenLog open) {
      open.transferLeadership(now);
      membership.update(open.raft, now);
      ready.completeExceptionally(close(health.current()));
      context.writer().put(new LogWriter.Task.MarkDiverged(health.current().problem()));
    }
  }

  // ---- storage

  private void open(LogStore store) {
    openStore = store;
    RecoveredLog recovered = store.recovered();
    Raft raft =
        new Raft(
            settings.id(),
            membership.incarnation(),
            options,
            Configuration.NONE,
            store.snapshots().latest(),
            recovered.withCommitIndex(context.applier().committed(recovered)),
            electionTimeouts,
            environment.observer(settings.group()));
    log = new OpenLog(raft, store, context, reads, replicas, clock);
    membership
        .knownIncarnations()
        .forEach((peer, known) -> log.step(new Event.PeerIdentified(peer, known)));
    events.setTerm(raft.term(), null);
    events.info(
        Kind.START, "started in term " + raft.term() + "; the last log entry is " + raft.last());
    bootstrapIfReady();
  }

  private void bootstrapIfReady() {
    Event.Bootstrap bootstrap = membership.due();
    if (bootstrap != null) {
      log.step(bootstrap);
    }
  }

  private void onStorageFailed(Throwable cause) {
    if (!(cause instanceof CorruptDataException)) {
      measurements.storageFailed();
      events.setTerm(status.term(), null);
      events.error(
          Kind.STORAGE,
          ("the storage failed: %s. The node does not vote or acknowledge entries until the storage"
                  + " works; it tries to open the storage again every %d ms")
              .formatted(cause, options.electionTicks() * tickNanos / 1_000_000),
          cause);
    }
    onReopenFailed(cause);
  }

  private void onReopenFailed(Throwable cause) {
    if (log.hasEnded()) {
      return;
    }
    if (cause instanceof CorruptDataException) {
      fail(cause.getMessage(), cause);
      return;
    }
    String problem = "the storage failed: " + Throwables.message(cause);
    close(new NodeStatus.Health(NodeStatus.State.STORAGE_FAILED, problem));
    reopenAt = now + options.electionTicks();
  }

  /** Closes the log for now. Returns the failure of its requests. */
  private RaftException close(NodeStatus.Health why) {
    ClosedLog closed = ClosedLog.forNow(context, why);
    log.end(closed.refusal);
    log = closed;
    return closed.refusal;
  }

  private void onStorageOpened(LoopEvent.StorageOpened m) {
    if (!log.hasEnded()) {
      reopenAt = Long.MAX_VALUE;
      open(m.log());
      events.info(Kind.STORAGE, "the storage is open again");
    }
  }

  // ---- shutdown

  private boolean isDrained() {
    return log instanceof ClosedLog
        || context.budget().taken() == 0
            && (handover == null || handover.isDone())
            && closing.askMembers(log, now);
  }

  /**
   * Lets the node fail at the next poll, because the state of the algorithm may be inconsistent.
   * Thread-safe, and needs no memory. Each poll tries again until the requests have ended.
   */
  void failWith(Throwable thrown) {
    error = error == null ? thrown : error;
  }

  /** Ends the requests that are left. Called after the end of the event loop and the applier. */
  void endLostRequests() {
    requests.openRequests.close(
        "node " + settings.id() + " was closed before the request had a result");
    context.sessions().abandon();
  }

  /** Closes the link even if another error follows, because followers at rest wait for that. */
  private void fail(String problem, Throwable cause) {
    try {
      endByFailure(problem, cause);
    } finally {
      context.link().close(problem);
    }
  }

  private void endByFailure(String problem, Throwable cause) {
    if (log instanceof ClosedLog ended && ended.hasEnded()) {
      endRequests(ended.refusal); // an error may have interrupted this
      if (!hasFailedAgain) { // each tick can repeat an error
        events.warn(Kind.NODE, "another failure after the node had stopped: " + problem, cause);
      }
      hasFailedAgain = true;
      return;
    }
    events.error(Kind.NODE, "the node has failed: " + problem, cause);
    end(
        NodeStatus.State.FAILED,
        problem,
        new ClosedException("node " + settings.id() + " has failed: " + problem, cause));
  }

  private void close() {
    log.transferLeadership(now);
    if (!log.hasEnded()) {
      end(
          NodeStatus.State.CLOSED,
          "closed",
          new ClosedException("node " + settings.id() + " is closed", null));
      events.info(Kind.NODE, "the service has closed this node");
    }
  }

  private void end(NodeStatus.State state, String problem, ClosedException why) {
    LogState ended = log;
    log = new ClosedLog(context, new NodeStatus.Health(state, problem), why);
    ended.end(why);
    endRequests(why);
  }

  /** Idempotent, because an error may interrupt it. */
  private void endRequests(RaftException why) {
    requests.close(why);
    ready.completeExceptionally(why);
    context.sessions().close(why);
    context.outcomes().send();
    context.link().close(why.getMessage());
  }

  private void publish() {
    status = log.status(status, currentHealth());
    publishedAt = environment.nanoTime();
    listeners.update(log.leadershipTerm(), status);
    if (!ready.isDone()) {
      completeReady();
    }
  }

  private NodeStatus.Health currentHealth() {
    String waitingFor = membership.waitingFor();
    if (!waitingFor.isEmpty()) {
      NodeStatus.Health own = health.current(); // for example, a new node cannot store a snapshot
      String next =
          log.leader() == null ? waitingFor : "waiting for the data of leader " + log.leader();
      return new NodeStatus.Health(
          NodeStatus.State.WAITING,
          HealthMonitor.both(own.reason(), next + requests.missingConnections()),
          context.link().warning(),
          own.problems());
    }
    if (membership.isRemoved()) {
      return new NodeStatus.Health(NodeStatus.State.REMOVED, Membership.REMOVED);
    }
    return membership.hasUnknownRoles() ? UNKNOWN_ROLES : health.current();
  }
}
