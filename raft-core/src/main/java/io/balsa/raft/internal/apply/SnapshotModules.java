package io.balsa.raft.internal.apply;

import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.internal.support.LogFormat;
import io.balsa.raft.internal.support.StateModule;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * The names of the modules that a snapshot needs; docs/internals/formats.md has the format. A
 * {@link LogFormat} after the first is listed like a module, so that every release without it
 * refuses the snapshot.
 */
final class SnapshotModules {
  private static final String FORMAT = "Balsa's log format ";

  private SnapshotModules() {}

  static SnapshotWriter capture(List<StateModule> modules, int format) {
    List<String> names = new ArrayList<>();
    if (format > LogFormat.FIRST) {
      names.add(FORMAT + format);
    }
    modules.stream().filter(StateModule::isInSnapshot).forEach(m -> names.add(m.moduleName()));
    return out -> {
      DataOutputStream data = new DataOutputStream(out);
      data.writeInt(names.size());
      for (String name : names) {
        data.writeUTF(name);
      }
    };
  }

  /** Returns the log format, and throws if a name belongs to none of the given modules. */
  static int read(InputStream snapshot, List<StateModule> modules) throws IOException {
    int format = LogFormat.FIRST;
    DataInputStream in = new DataInputStream(snapshot);
    for (int count = in.readInt(); count > 0; count--) {
      String name = in.readUTF();
      if (name.startsWith(FORMAT)) {
        format = Integer.parseInt(name.substring(FORMAT.length()));
      } else if (modules.stream().map(StateModule::moduleName).noneMatch(name::equals)) {
        throw new IOException(
            ("the snapshot contains the state of %s, which this node lacks and would lose. Add it"
                    + " to the node with decorate(...), or go back to the release that has it")
                .formatted(name));
      }
    }
    return format;
  }
}
