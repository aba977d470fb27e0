package io.balsa.raft.transport.netty.codec;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.util.Arrays;

/** Reads a frequent message without reflection: some numbers, an array, and a nested message. */
final class Fields {
  /** The field number of an array or a nested message that the message does not have. */
  static final int NONE = 0;

  private static final byte[] EMPTY = {};

  /** The numbers of the latest message, by their field numbers. */
  final long[] numbers = new long[7];

  byte[] data;
  Object nested;

  /** The text that only an outcome has. */
  String code;

  /** Reads the rest of a message without a nested one. */
  Fields read(CodedInputStream in, int dataField) throws IOException {
    return read(in, dataField, NONE, null);
  }

  /** Reads the rest of a message, and its nested message with the {@link ClientCodec}. */
  Fields read(CodedInputStream in, int dataField, int nestedField, Class<?> type)
      throws IOException {
    Arrays.fill(numbers, 0);
    data = EMPTY;
    code = "";
    int seen = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      int field = tag >>> 3;
      boolean isNumber = field != dataField && field != nestedField;
      int wireType = isNumber ? MessageWriter.VARINT : MessageWriter.LENGTH_DELIMITED;
      if (tag == ((PeerFields.OUTCOME_CODE << 3) | MessageWriter.LENGTH_DELIMITED)) {
        code = in.readString();
        continue;
      } else if (field >= numbers.length || (tag & 7) != wireType) {
        RecordCodec.skip(in, tag);
        continue;
      }
      MalformedDataException.require((seen & (1 << field)) == 0, "a field occurs twice");
      seen |= 1 << field;
      if (isNumber) {
        numbers[field] = in.readRawVarint64();
      } else if (field == dataField) {
        data = in.readByteArray();
      } else {
        int outer = RecordCodec.enter(in);
        nested = ClientCodec.read(type, in);
        in.popLimit(outer);
      }
    }
    if (type != null && (seen & (1 << nestedField)) == 0) {
      nested = ClientCodec.read(type, in); // no bytes are left, as for an empty message
    }
    return this;
  }
}
