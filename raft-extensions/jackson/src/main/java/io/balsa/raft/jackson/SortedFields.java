package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializer;
import com.fasterxml.jackson.databind.ser.impl.BeanAsArraySerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Makes Jackson 2 write fields in the order of Jackson 3: by name, unless a constructor or an
 * annotation gives them a position. Its own option would also reorder the components of records.
 */
@NullMarked
final class SortedFields extends BeanSerializer {
  private static final long serialVersionUID = 1;

  private final BeanPropertyWriter[] unsorted;

  private SortedFields(
      BeanSerializer plain, BeanPropertyWriter[] unsorted, BeanPropertyWriter[] sorted) {
    super(plain, sorted, null);
    this.unsorted = unsorted;
  }

  static BeanSerializer of(BeanSerializer plain, BeanDescription bean) {
    JsonPropertyOrder order = bean.getClassAnnotations().get(JsonPropertyOrder.class);
    List<String> listed = order == null ? List.of() : List.of(order.value());
    List<String> free =
        bean.findProperties().stream()
            .filter(field -> !field.hasConstructorParameter() && !field.getMetadata().hasIndex())
            .filter(field ->
                !listed.contains(field.getName()) && !listed.contains(field.getInternalName()))
            .map(BeanPropertyDefinition::getName)
            .sorted()
            .toList();
    List<BeanPropertyWriter> fields = new ArrayList<>();
    plain.properties().forEachRemaining(field -> fields.add((BeanPropertyWriter) field));
    BeanPropertyWriter[] unsorted = fields.toArray(BeanPropertyWriter[]::new);
    fields.sort(
        Comparator.comparing(field ->
            field.getAnnotation(JsonAnyGetter.class) != null
                ? free.size()
                : free.indexOf(field.getName())));
    return new SortedFields(plain, unsorted, fields.toArray(BeanPropertyWriter[]::new));
  }

  /** In the shape of an array, the position is all that identifies a field in stored data. */
  @Override
  protected BeanSerializerBase asArraySerializer() {
    return new BeanAsArraySerializer(withProperties(unsorted, null));
  }
}
