package io.balsa.raft.spring;

import io.balsa.raft.RaftNode;

/**
 * Changes settings of the node that have no property. For example, this bean sets the version of
 * the state machine:
 *
 * <pre>{@code
 * @Bean
 * NodeCustomizer version() {
 *   return node -> node.version(2);
 * }
 * }</pre>
 */
@FunctionalInterface
public interface NodeCustomizer {

  /**
   * Changes the node's settings before it starts.
   *
   * @param node the builder. The starter sets its members, storage and transport afterwards. Leave
   *     the name of the group alone, because clients and joining nodes ask for {@code default}
   */
  void customize(RaftNode.Builder<?> node);
}
