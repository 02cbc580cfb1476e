package io.meshkit.spring.internal.config;

import java.beans.PropertyDescriptor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeansException;
import org.springframework.beans.PropertyAccessor;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.CollectionFactory;

/**
 * A property of a bean, or an entry of a map, that a configuration key leads to.
 *
 * @param member the property's name, or the entry's key
 */
record BeanProperty(ConfigurationPropertyName name, Object owner, Object member) {
    /** Returns the properties from the bean down to the key. It calls only the getters that the binder would, to avoid side effects. */
    static List<BeanProperty> pathTo(String key, Object bean, ConfigurationPropertyName prefix) {
        ConfigurationPropertyName target = ConfigurationPropertyName.adapt(key, '.');
        List<BeanProperty> path = new ArrayList<>();
        Optional<BeanProperty> next = find(bean, prefix, target);
        while (next.isPresent()) {
            BeanProperty property = next.get();
            path.add(property);
            // The binder replaces a map's entries and a collection as a whole.
            next = property.value()
                    .filter(value -> !property.isMapEntry()
                            && !(value instanceof Collection)
                            && !BeanUtils.isSimpleProperty(value.getClass()))
                    .flatMap(value -> find(value, property.name(), target));
        }
        return path;
    }

    private static Optional<BeanProperty> find(
            Object owner, ConfigurationPropertyName ownerName, ConfigurationPropertyName target) {
        ConfigurationPropertyName rest = target.subName(ownerName.getNumberOfElements());
        Stream<?> members = owner instanceof Map<?, ?> map
                ? map.keySet().stream()
                : Stream.of(wrap(owner).getPropertyDescriptors()).map(PropertyDescriptor::getName);
        // The key of an entry can have dots, so it may span several elements of the name.
        return members.flatMap(member -> IntStream.rangeClosed(
                                1,
                                owner instanceof Map
                                        ? rest.getNumberOfElements()
                                        : Math.min(1, rest.getNumberOfElements()))
                        .filter(length -> isNamed(member, rest.chop(length)))
                        .mapToObj(length ->
                                new BeanProperty(target.chop(ownerName.getNumberOfElements() + length), owner, member)))
                .max(Comparator.comparingInt(property -> property.name().getNumberOfElements()));
    }

    private static boolean isNamed(Object member, ConfigurationPropertyName name) {
        return name.equals(ConfigurationPropertyName.adapt(String.valueOf(member), '.'))
                || (name.getNumberOfElements() == 1
                        && name.getLastElement(ConfigurationPropertyName.Form.ORIGINAL)
                                .equals(member));
    }

    boolean isMapEntry() {
        return owner instanceof Map;
    }

    boolean isReadable() {
        return isMapEntry() || reader().isReadableProperty(member.toString());
    }

    Optional<Object> value() {
        try {
            return Optional.ofNullable(
                    owner instanceof Map<?, ?> map ? map.get(member) : reader().getPropertyValue(member.toString()));
        } catch (BeansException unreadable) {
            return Optional.empty();
        }
    }

    /** The binder needs only a setter, so a property without a getter is read from its field. */
    private PropertyAccessor reader() {
        return wrap(owner).isReadableProperty(member.toString())
                ? wrap(owner)
                : PropertyAccessorFactory.forDirectFieldAccess(owner);
    }

    /** The binder changes a collection in place, so that is copied. */
    Optional<Object> copyOfValue() {
        return value().map(BeanProperty::copy);
    }

    private static Object copy(Object value) {
        if (!(value instanceof Collection<?> items)) {
            return value;
        }
        Collection<Object> copy = CollectionFactory.createApproximateCollection(items, items.size());
        copy.addAll(items);
        return copy;
    }

    /** Sets the value, or removes the entry if it is null. Returns false if the owner does not allow that. */
    @SuppressWarnings("unchecked") // The value has come from the same place.
    boolean set(@Nullable Object value) {
        try {
            if (owner instanceof Map<?, ?> map) {
                ((Map<Object, Object>) map).compute(member, (_, _) -> value);
            } else if (!wrap(owner).isWritableProperty(member.toString())
                    && value().orElse(null) instanceof Collection<?> items
                    && value instanceof Collection<?> original) {
                items.clear();
                ((Collection<Object>) items).addAll(original);
            } else {
                wrap(owner).setPropertyValue(member.toString(), value == null ? null : copy(value));
            }
            return true;
        } catch (BeansException | UnsupportedOperationException refused) {
            return false;
        }
    }

    private static BeanWrapper wrap(Object bean) {
        return PropertyAccessorFactory.forBeanPropertyAccess(bean);
    }
}
