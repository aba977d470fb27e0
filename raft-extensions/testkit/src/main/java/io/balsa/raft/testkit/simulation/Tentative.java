package io.balsa.raft.testkit.simulation;

import io.balsa.raft.CommandContext;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.NullMarked;

/**
 * The context of a call on a node that is no member. The members may yet skip the command, so a
 * workload that checks its calls must not count this one.
 */
@NullMarked
interface Tentative extends CommandContext {
  static Tentative of(CommandContext context) {
    return (Tentative)
        Proxy.newProxyInstance(
            Tentative.class.getClassLoader(),
            new Class<?>[] {Tentative.class},
            (proxy, method, arguments) -> method.invoke(context, arguments));
  }
}
