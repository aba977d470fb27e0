package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Session;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class GrantSessionTest {
  /** Otherwise, an elected task would continue beside that of the next process. */
  @Test
  void grantsAreLostAlthoughThereIsNoMemoryAtFirst() {
    Queue<Runnable> actions = new ArrayDeque<>();
    AtomicBoolean hasMemory = new AtomicBoolean();
    InvocationHandler calls =
        (proxy, method, arguments) -> {
          if (method.getName().equals("onEnd")) {
            actions.add((Runnable) arguments[0]);
          } else if (!hasMemory.getAndSet(true)) {
            throw new OutOfMemoryError("test");
          }
          return null;
        };
    Session session =
        (Session)
            Proxy.newProxyInstance(
                Session.class.getClassLoader(), new Class<?>[] {Session.class}, calls);
    Duration timeout = Duration.ofSeconds(10);
    Class<?>[] type = {ClusterAccess.class};
    ClusterAccess access =
        (ClusterAccess)
            Proxy.newProxyInstance(type[0].getClassLoader(), type, (proxy, nanoTime, none) -> 0L);
    GrantSession grants = new GrantSession(new RequestSender(access, timeout), session, timeout);
    Grant grant = new Grant(grants, "lock", 1, 1);
    grants.add(grant);
    AtomicBoolean isLost = new AtomicBoolean();
    grant.onLost(() -> isLost.set(true));
    while (!actions.isEmpty()) {
      actions.remove().run();
    }
    assertThat(isLost).isTrue();
  }
}
