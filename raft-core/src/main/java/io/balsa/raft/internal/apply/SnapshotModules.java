package io.balsa.raft.internal.apply;

import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.internal.support.StateModule;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** The names of the modules that a snapshot needs; docs/internals/formats.md has the format. */
final class SnapshotModules {
  private SnapshotModules() {}

  static SnapshotWriter capture(List<StateModule> modules) {
    List<String> names =
        modules.stream().filter(StateModule::isInSnapshot).map(StateModule::moduleName).toList();
    return out -> {
      DataOutputStream data = new DataOutputStream(out);
      data.writeInt(names.size());
      for (String name : names) {
        data.writeUTF(name);
      }
    };
  }

  /** Reads the names, and throws if one of them belongs to none of the given modules. */
  static void check(InputStream snapshot, List<StateModule> modules) throws IOException {
    DataInputStream in = new DataInputStream(snapshot);
    for (int count = in.readInt(); count > 0; count--) {
      String name = in.readUTF();
      if (modules.stream().map(StateModule::moduleName).noneMatch(name::equals)) {
        throw new IOException(
            ("the snapshot contains the state of %s, which this node lacks and would lose. Add it"
                    + " to the node with decorate(...), or go back to the release that has it")
                .formatted(name));
      }
    }
  }
}
