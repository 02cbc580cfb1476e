package io.omnirelay.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.meshkit.domain.CommandHandlers;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.options.Annotations;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.LogEntry;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Members of a release apply the same log as today's. What they do not know of it must therefore wait for a feature level,
 * and the proto must say for which.
 */
class LaterFieldsTest {
    /** This command introduces the levels, so it cannot wait for one. The leader asks every member before it sends it. */
    private static final String RAISE_COMMAND = "meshkit.v1.Command.raise_feature_level";

    private static final String ADVICE =
            "Members of a release do not know these. Set FeatureLevel.NEWEST to one more than"
                    + " the level of the last release, mark fields with [(level) = NEWEST] and enum values with"
                    + " [(value_level) = NEWEST], and let new behaviour wait for it (docs/adr/state-machine.md)";

    /** Whatever the log and the store hold: commands, their outcomes, and the rows that log.proto names. */
    private static Map<String, Descriptor> stored() {
        Map<String, Descriptor> stored = new TreeMap<>();
        Stream.concat(
                        Stream.concat(
                                LogEntry.getDescriptor().getFile().getMessageTypes().stream(),
                                Stream.of(AuditEntry.getDescriptor())),
                        CommandHandlers.all().stream()
                                .map(handler -> handler.responsePrototype().getDescriptorForType()))
                .forEach(message -> reach(message, stored));
        return stored;
    }

    private static void reach(Descriptor message, Map<String, Descriptor> reached) {
        if (reached.putIfAbsent(message.getFullName(), message) == null) {
            message.getFields().stream()
                    .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
                    .forEach(field -> reach(field.getMessageType(), reached));
        }
    }

    private static Set<String> released(Release release) throws IOException {
        return release.surface(ProtoSurface.FILE).stream()
                .map(line -> line.replaceFirst(" = .*", ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** A field or an enum value, the type that declares it, and its level. Without a mark, the level is the first. */
    private record Element(String type, String name, int level) {
        static Element of(FieldDescriptor field) {
            int level = field.getOptions().getExtension(Annotations.level);
            return new Element(
                    field.getContainingType().getFullName(), field.getFullName(), Math.max(FeatureLevel.FIRST, level));
        }

        static Element of(EnumValueDescriptor value) {
            String type = value.getType().getFullName();
            int level = value.getOptions().getExtension(Annotations.valueLevel);
            return new Element(type, type + "." + value.getName(), Math.max(FeatureLevel.FIRST, level));
        }
    }

    private static List<Element> elements() {
        List<FieldDescriptor> fields = stored().values().stream()
                .flatMap(message -> message.getFields().stream())
                .toList();
        Stream<Element> values = fields.stream()
                .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.ENUM)
                .flatMap(field -> field.getEnumType().getValues().stream())
                .map(Element::of);
        return Stream.concat(fields.stream().map(Element::of), values)
                .distinct()
                .toList();
    }

    /** Returns the elements that a release does not know, although a quorum at its level would use them. */
    private static List<String> usedTooEarly(Set<String> known, int releasedLevel) {
        return elements().stream()
                // A type that is new as a whole is reached through a field that is new.
                .filter(element -> known.contains(element.type()) && !known.contains(element.name()))
                .filter(element -> element.level() <= releasedLevel)
                .map(Element::name)
                .filter(name -> !name.equals(RAISE_COMMAND))
                .toList();
    }

    private static List<String> appliedTooEarly(FeatureLevels now, FeatureLevels released) {
        return now.behaviours().entrySet().stream()
                .filter(behaviour -> !released.behaviours().containsKey(behaviour.getKey()))
                .filter(behaviour -> behaviour.getValue() <= released.newest())
                .map(Map.Entry::getKey)
                .toList();
    }

    @Test
    void whatTheLogAndTheStoreHold_bearsItsLevelIfAReleaseDoesNotKnowIt() throws IOException {
        for (Release release : Release.all()) {
            assertThat(usedTooEarly(released(release), release.featureLevels().newest()))
                    .as("Release %s. %s", release, ADVICE)
                    .isEmpty();
        }
    }

    @Test
    void newField_markedWithTheLevelOfTheRelease_isRefused() throws IOException {
        Set<String> known = released(Release.of("1083c181"));
        List<String> added = List.of(
                "meshkit.v1.Peer.quarantined", // Level 2.
                "meshkit.v1.Peer.zone", // No mark.
                "meshkit.v1.PeerStatus.PEER_STATUS_LEFT");
        added.forEach(known::remove);

        assertThat(usedTooEarly(known, 2)).containsAll(added);
        assertThat(usedTooEarly(known, 1)).doesNotContain("meshkit.v1.Peer.quarantined");
    }

    @Test
    void releasedField_needsNoLaterLevel() throws IOException {
        for (Release release : Release.all()) {
            Set<String> known = released(release);
            int level = release.featureLevels().newest();
            assertThat(elements())
                    .filteredOn(element -> known.contains(element.name()) && element.level() > level)
                    .as(
                            "members of release %s use these at level %d, and today's members would ignore them",
                            release, level)
                    .isEmpty();
        }
    }

    /** At the newest level the state machine ignores no field, so a field with a higher mark would be used at once. */
    @Test
    void levels_areAtMostTheNewest() {
        assertThat(elements())
                .filteredOn(element -> element.level() > FeatureLevel.NEWEST)
                .as("raise FeatureLevel.NEWEST to the level of these")
                .isEmpty();
        assertThat(FeatureLevels.now().behaviours().values()).allMatch(level -> level <= FeatureLevel.NEWEST);
    }

    @Test
    void newest_isAtMostOneAboveTheLastRelease() throws IOException {
        int released = Release.last().featureLevels().newest();
        assertThat(FeatureLevel.NEWEST).isBetween(released, released + 1);
    }

    @Test
    void behaviours_keepTheirReleasedLevel_andNewOnesWaitForALaterOne() throws IOException {
        FeatureLevels now = FeatureLevels.now();
        for (Release release : Release.all()) {
            FeatureLevels released = release.featureLevels();
            assertThat(now.behaviours())
                    .as("levels of release %s", release)
                    .containsAllEntriesOf(released.behaviours());
            assertThat(appliedTooEarly(now, released))
                    .as("Release %s. %s", release, ADVICE)
                    .isEmpty();
        }
    }

    @Test
    void newBehaviour_atTheLevelOfTheRelease_isRefused() throws IOException {
        FeatureLevels next = new FeatureLevels(3, Map.of("OWNERSHIP", 2, "TOO_EARLY", 2, "LATER", 3));

        assertThat(appliedTooEarly(next, Release.of("1083c181").featureLevels()))
                .containsExactly("TOO_EARLY");
    }
}
