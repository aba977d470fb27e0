package io.balsa.raft.table;

import io.balsa.raft.CommandContext;
import io.balsa.raft.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The context of one command, which holds back all its effects until {@link #commit}. Only a
 * reported problem passes at once, because it often explains a rejection.
 */
final class Transaction implements CommandContext, Timers, AutoCloseable {
  final Rows[] state;

  private final Tables tables;
  private final CommandContext context;
  private final Thread thread = Thread.currentThread();
  private final List<Runnable> effects = new ArrayList<>();

  Transaction(Tables tables, CommandContext context, Rows[] state) {
    this.tables = tables;
    this.context = context;
    this.state = state;
  }

  boolean isOfThisThread() {
    return thread == Thread.currentThread();
  }

  void commit() {
    effects.forEach(Runnable::run);
    tables.publish(state, context);
  }

  @Override
  public void close() {
    tables.end();
  }

  @Override
  public void schedule(String name, Duration logTime, byte[] command) {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(logTime, "logTime");
    byte[] copy = command.clone();
    effects.add(() -> context.timers().schedule(name, logTime, copy));
  }

  @Override
  public void cancel(String name) {
    effects.add(() -> context.timers().cancel(name));
  }

  @Override
  public void changed(String topic) {
    effects.add(() -> context.changed(topic));
  }

  @Override
  public void reportProblem(String problem) {
    context.reportProblem(problem);
  }

  @Override
  public Timers timers() {
    return this;
  }

  @Override
  public long index() {
    return context.index();
  }

  @Override
  public Duration logTime() {
    return context.logTime();
  }

  @Override
  public long session() {
    return context.session();
  }

  @Override
  public int version() {
    return context.version();
  }
}
