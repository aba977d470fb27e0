package io.balsa.raft.tests.released;

import static io.balsa.raft.tests.released.Transcript.show;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.Storage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.tests.support.SingleThreadEnvironment;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Starts a node in simulated time, and describes what its state machine sees: each call with its
 * result, each change of the state, and the final state.
 */
final class NodeReader implements InvocationHandler {
  private final SingleThreadEnvironment environment = new SingleThreadEnvironment();
  private final String group;
  private final StateMachine machine;
  private final Map<String, byte[]> queries;
  private final Map<String, String> state = new HashMap<>();
  private final Transcript out;

  NodeReader(String group, Map<String, byte[]> coordinationQueries, Transcript out) {
    this.group = group;
    this.out = out;
    machine = SampleGroups.stateMachine(group);
    queries = new LinkedHashMap<>(coordinationQueries);
    if (!group.equals(SampleGroups.COORDINATION)) {
      queries.put("catalog", new byte[0]);
    }
  }

  void describe(Storage storage) throws IOException {
    try (RaftNode<StateMachine> node =
        RaftNode.builder("n1", machine)
            .decorate(inner -> observed())
            .group(group)
            .version(SampleGroups.VERSION)
            .joinExistingCluster(Sample.ADDRESS)
            .storage(storage)
            .transport(new MemoryNetwork().transport())
            .environment(environment)
            .start()) {
      await(node.ready());
      queries.forEach(
          (name, query) -> out.add("final %s: %s", name, show(await(node.read(query)))));
      out.add("final version: %d", node.version());
    }
  }

  private <T> T await(CompletableFuture<T> request) {
    environment.runUntil(request::isDone);
    return request.join();
  }

  private StateMachine observed() {
    return (StateMachine)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {StateMachine.class}, this);
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    Object result;
    try {
      result = method.invoke(machine, arguments);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof CommandRejectedException) {
        describeCall(method, arguments, "rejected");
      }
      throw e.getCause();
    }
    describeCall(method, arguments, result instanceof byte[] bytes ? show(bytes) : "-");
    return result;
  }

  private void describeCall(Method method, Object[] arguments, String result) {
    if (method.getName().equals("restore")) {
      out.add("restore");
    } else if (arguments != null && arguments[0] instanceof CommandContext context) {
      out.add(
          "%s %s at index %d, time %d, session %d, version %d -> %s",
          method.getName(),
          arguments[1] instanceof byte[] command ? show(command) : arguments[1],
          context.index(),
          context.logTime().toMillis(),
          context.session(),
          context.version(),
          result);
    } else {
      return;
    }
    queries.forEach((name, query) -> {
      String value = show(machine.query(query));
      if (!value.equals(state.put(name, value))) {
        out.add("  %s: %s", name, value);
      }
    });
  }
}
