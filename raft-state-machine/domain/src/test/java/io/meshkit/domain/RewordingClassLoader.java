package io.meshkit.domain;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DynamicCallSiteDesc;
import java.util.regex.Pattern;

/** Loads a second copy of the domain's classes, in which all but the {@link StoredTexts} have two spaces between words. */
final class RewordingClassLoader extends ClassLoader {
    private static final String DOMAIN = RegistryStateMachine.class.getPackageName() + ".";
    private static final Pattern PROSE = Pattern.compile("[a-z] | [a-z]");

    RewordingClassLoader() {
        super(RegistryStateMachine.class.getClassLoader());
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(DOMAIN)) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        try (InputStream original = getResourceAsStream(name.replace('.', '/') + ".class")) {
            ClassFile files = ClassFile.of(
                    ClassFile.ClassHierarchyResolverOption.of(ClassHierarchyResolver.ofClassLoading(getParent())));
            byte[] bytes = files.transformClass(
                    files.parse(original.readAllBytes()),
                    ClassTransform.transformingMethodBodies(RewordingClassLoader::reword));
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static void reword(CodeBuilder code, CodeElement element) {
        switch (element) {
            case ConstantInstruction.LoadConstantInstruction load
            when load.constantValue() instanceof String text -> code.ldc(reword(text));
            case InvokeDynamicInstruction call
            when call.name().equalsString("makeConcatWithConstants") ->
                code.invokedynamic(DynamicCallSiteDesc.of(
                        call.bootstrapMethod(),
                        call.name().stringValue(),
                        call.typeSymbol(),
                        call.bootstrapArgs().stream()
                                .map(argument -> reword((String) argument))
                                .toArray(ConstantDesc[]::new)));
            default -> code.with(element);
        }
    }

    private static String reword(String text) {
        return PROSE.matcher(text).find() && !StoredTexts.ALL.contains(text) ? text.replace(" ", "  ") : text;
    }
}
