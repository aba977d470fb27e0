package io.balsa.raft.testkit.disk;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import org.jspecify.annotations.Nullable;

/** The space of a disk as a process sees it: unlimited, unless a test limits it. */
final class DiskSpace extends FileStore {
  private final Mount mount;

  DiskSpace(Mount mount) {
    this.mount = mount;
  }

  @Override
  public String name() {
    return mount.provider().getScheme();
  }

  @Override
  public String type() {
    return mount.provider().getScheme();
  }

  @Override
  public boolean isReadOnly() {
    return mount.isReadOnly();
  }

  @Override
  public long getTotalSpace() throws IOException {
    return mount.driver().faults().limit();
  }

  @Override
  public long getUsableSpace() throws IOException {
    return mount.driver().free();
  }

  @Override
  public long getUnallocatedSpace() throws IOException {
    return getUsableSpace();
  }

  @Override
  public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
    return type == BasicFileAttributeView.class;
  }

  @Override
  public boolean supportsFileAttributeView(String name) {
    return mount.supportedFileAttributeViews().contains(name);
  }

  @Override
  public <V extends FileStoreAttributeView> @Nullable V getFileStoreAttributeView(Class<V> type) {
    // required by the contract of this method
    return null;
  }

  @Override
  public Object getAttribute(String attribute) {
    throw Mount.unsupported("the attribute " + attribute);
  }
}
