package io.omnirelay.cli.surface;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Pairs of classes, before and after a change: what of it programs feel. Public, as are they: others are no surface. */
@SuppressWarnings("unused")
public class JavaSurfaceTest {
    /** The sentences on the change, with both classes under one name. */
    private static List<String> broken(Class<?> before, Class<?> after) {
        return new Promises(lines(before)).brokenBy(new Promises(lines(after)));
    }

    private static Set<String> lines(Class<?> type) {
        return JavaSurface.of(List.of(type)).stream()
                .map(line -> line.replace(JavaTypes.given(type), "X"))
                .collect(Collectors.toSet());
    }

    /** Not public: what subclasses inherit of it is open all the same. */
    static class Base {
        public int size() {
            return 0;
        }
    }

    public static final class Plain {
        public int size() {
            return 0;
        }

        public void take(List<String> texts) throws IOException {}
    }

    /** Not final, its method in a supertype, fewer exceptions, wider parameters, more methods. */
    public static class Wider extends Base {
        public void take(List<? extends String> texts) {}

        public void more() {}
    }

    @Test
    void additionsAndWideningsAndMoves_areNoBreak() {
        assertThat(broken(Plain.class, Wider.class)).isEmpty();
    }

    public static class Source {
        public Number next() {
            return 0;
        }
    }

    public static class Whole extends Source {
        @Override
        public Integer next() {
            return 0;
        }
    }

    @Test
    void narrowerResultOfAnOverride_isNoBreak() {
        assertThat(broken(Source.class, Whole.class)).isEmpty();
        assertThat(broken(Whole.class, Source.class))
                .contains("changed: X.next() was java.lang.Integer or java.lang.Number, is java.lang.Number");
    }

    public static final class Narrower {
        public long size() {
            return 0;
        }

        public static void take(List<Integer> texts) throws IOException, InterruptedException {}
    }

    @Test
    void otherTypesStaticAndExceptions_areBreaks() {
        assertThat(broken(Plain.class, Narrower.class))
                .containsExactly(
                        "changed: X.size() was int, is long",
                        "changed: X.take(java.util.List) was void, is static void",
                        "changed: X.take(java.util.List) takes was (java.util.List<java.lang.String>), is"
                                + " (java.util.List<java.lang.Integer>)",
                        "new demand: X.take(java.util.List) needs a catch of java.lang.InterruptedException");
    }

    public abstract static class Open implements Closeable {
        protected Open() {}

        protected void hook() {}

        @Override
        public void close() {}
    }

    public abstract static class Closing {
        protected Closing() {}

        protected final void hook() {}

        public void close() {}

        protected abstract void more();
    }

    @Test
    void whatSubclassesRestOn_isKept() {
        assertThat(broken(Open.class, Closing.class))
                .containsExactly(
                        "gone: X is a java.io.Closeable",
                        "gone: X is a java.lang.AutoCloseable",
                        "gone: X.super.hook() can be overridden",
                        "new demand: X needs more()");
    }

    public static class Instantiable {}

    public abstract static class NewlyAbstract {}

    public static final class NewlyFinal {}

    public interface NewlyInterface {}

    @Test
    void newlyAbstractFinalOrInterface_areBreaks() {
        assertThat(broken(Instantiable.class, NewlyAbstract.class)).containsExactly("gone: X.new()");
        assertThat(broken(Instantiable.class, NewlyFinal.class))
                .containsExactly("gone: X can have subtypes", "gone: X.super()");
        assertThat(broken(Instantiable.class, NewlyInterface.class)).contains("changed: X was class, is interface");
    }

    public interface Listener {
        void told();
    }

    public interface LongerListener extends Listener {
        void toldMore();
    }

    public interface KinderListener extends Listener {
        default void toldMore() {}
    }

    @Test
    void newMethodOfAnInterface_needsABody() {
        assertThat(broken(Listener.class, LongerListener.class)).containsExactly("new demand: X needs toldMore()");
        assertThat(broken(Listener.class, KinderListener.class)).isEmpty();
    }
}
