package io.balsa.raft.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import io.balsa.raft.UnknownCommandException;
import java.util.List;

/**
 * Throws an {@link UnknownCommandException} for the parts of a command that a later release added.
 */
enum UnknownParts {
  ON_LEADER,

  /** Throws only where a later release can do better, because the node stops until its upgrade. */
  IN_LOG;

  void check(Message command) {
    checkMessage(command);
    List<OneofDescriptor> oneofs = command.getDescriptorForType().getRealOneofs();
    if (!oneofs.isEmpty()
        && oneofs.stream().noneMatch(command::hasOneof)
        && (this == ON_LEADER || !command.getUnknownFields().asMap().isEmpty())) {
      throw new UnknownCommandException(oneofs.getFirst().getFullName() + " has no known case");
    }
  }

  /** The parser has limited the depth to 100. */
  private void checkMessage(Message message) {
    Descriptor type = message.getDescriptorForType();
    for (int number : message.getUnknownFields().asMap().keySet()) {
      FieldDescriptor field = type.findFieldByNumber(number);
      if (field != null) { // the parser puts the unknown values of a closed enum here
        throw new UnknownCommandException(field.getFullName() + " has an unknown value");
      } else if (!type.isReservedNumber(number)
          && (this == ON_LEADER || !type.getRealOneofs().stream().allMatch(message::hasOneof))) {
        throw new UnknownCommandException(type.getFullName() + " has no field " + number);
      }
    }
    for (FieldDescriptor field : type.getFields()) {
      if (field.getJavaType() != JavaType.MESSAGE && field.getJavaType() != JavaType.ENUM) {
        continue;
      }
      if (field.isRepeated()) {
        ((List<?>) message.getField(field)).forEach(this::checkValue);
      } else if (field.getJavaType() == JavaType.ENUM || message.hasField(field)) {
        checkValue(message.getField(field));
      }
    }
  }

  private void checkValue(Object value) {
    if (value instanceof Message message) {
      checkMessage(message);
    } else if (value instanceof EnumValueDescriptor constant
        && constant.getType().findValueByNumber(constant.getNumber()) == null) {
      throw new UnknownCommandException(
          constant.getType().getFullName() + " has no value " + constant.getNumber());
    }
  }
}
