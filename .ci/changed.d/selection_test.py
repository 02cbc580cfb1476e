"""Checks the choices against the real checkout, so that a rule fails here when a file or a test that it names is renamed."""

import os
import unittest
from fnmatch import fnmatchcase

import selection
from project import Project, text_of
from selection import choose

PROJECT = Project()


def path_of(name):
    return next(java.path for java in PROJECT.classes if java.simple_name == name)


def tests_for(*paths):
    return {test.simple_name for test in choose(PROJECT, paths).tests}


class SelectionTest(unittest.TestCase):
    def test_a_page_gets_its_readers_and_no_build(self):
        plan = choose(PROJECT, ["docs/guides/sdk.md"])
        self.assertLessEqual({"DocsTest", "SdkGuideIT"}, {test.simple_name for test in plan.tests})
        self.assertLess(len(plan.tests), 8)
        self.assertEqual((set(), {}), (plan.modules, plan.checks))
        self.assertIn("SettingsReferenceTest", tests_for("docs/reference/configuration.md"))
        self.assertIn("ServicesFileTest", tests_for("docs/guides/other-languages.md"))
        self.assertIn("tour", choose(PROJECT, ["README.md"]).checks)

    def test_a_command_gets_the_tests_that_type_it(self):
        chosen = tests_for(path_of("FleetDrain"))
        self.assertLessEqual({"DrainCommandTest", "ReleasedSurfaceTest", "ArchitectureTest", "EndToEndIT"}, chosen)
        self.assertFalse({"LinksTest", "YamlTreeProperties"} & chosen)
        self.assertLessEqual(len([name for name in chosen if name.endswith("IT")]), selection.PROCESS_TESTS_MAX + 1)

    def test_the_changed_lines_decide_between_the_tests_of_a_large_command(self):
        plan = choose(PROJECT, [path_of("PeersCommand")], lambda path: "+ return drainOne(peer);")
        self.assertIn("DrainCommandTest", {test.simple_name for test in plan.tests})
        self.assertTrue(plan.related_tests - plan.tests.keys())

    def test_a_class_of_the_sdk_gets_its_users_tests_in_other_modules(self):
        chosen = tests_for(path_of("LeaderLoop"))
        self.assertLessEqual({"LeaderLoopTest", "MeshKitClientTest", "ApplicationTest"}, chosen)
        self.assertNotIn("ServingTest", chosen)

    def test_a_class_that_most_code_uses_gets_all_dependants(self):
        self.assertLessEqual({"ServingTest", "DrainCommandTest", "BugZooTest"}, tests_for(path_of("MeshKitClient")))

    def test_other_modules_get_all_dependants_and_nothing_that_they_depend_on(self):
        plan = choose(PROJECT, [path_of("Proposer")])
        modules = {test.module for test in plan.tests}
        self.assertLessEqual({"raft-state-machine", "server", "jepsen", "cli", "jepsen/tools"}, modules)
        self.assertFalse({"storage", "transport", "client-sdk"} & modules)
        self.assertIn("upgrade", plan.checks)

    def test_a_test_gets_itself_and_a_helper_gets_its_users(self):
        self.assertEqual({"RatePacerTest"}, tests_for(path_of("RatePacerTest")))
        self.assertIn("DrainCommandTest", tests_for(path_of("DrainingFleet")))

    def test_a_class_is_compiled_with_callers_that_do_not_name_it(self):
        callers = choose(PROJECT, [path_of("ConfigApi")]).classes
        self.assertTrue([java for java in callers if "ConfigApi" not in java.text])

    def test_a_deleted_class_is_still_a_change(self):
        plan = choose(PROJECT, ["server/src/main/java/io/meshkit/server/Deleted.java"])
        self.assertIn("ServingTest", {test.simple_name for test in plan.tests})

    def test_a_file_that_is_gone_may_break_a_link_or_a_rule(self):
        plan = choose(PROJECT, [".ci/nightly.d/gone.sh"])
        self.assertEqual(({"DocsTest"}, {"changed"}), ({test.simple_name for test in plan.tests}, set(plan.checks)))

    def test_a_changed_nightly_test_is_named_as_left_out(self):
        self.assertIn("FlippedByteIT", choose(PROJECT, [path_of("FlippedByteIT")]).omissions[0])

    def test_generated_code_needs_a_full_build(self):
        self.assertTrue(choose(PROJECT, ["api/src/main/proto/meshkit/v1/log.proto"]).needs_full_build)
        self.assertFalse(choose(PROJECT, [path_of("LeaderLoop")]).needs_full_build)

    def test_a_script_is_linted_and_run(self):
        self.assertEqual({"lint", "smoke"}, set(choose(PROJECT, [".ci/checks/smoke"]).checks))
        self.assertEqual(set(), tests_for(".ci/nightly"))

    def test_shared_and_unknown_files_get_everything(self):
        for path in ["pom.xml", "server/pom.xml", ".mvn/jvm.config", "omnirelay", ".ci/run", "new-file", "server/envoy-classes.txt"]:
            self.assertIn(path, choose(PROJECT, ["README.md", path]).everything_because)

    def test_every_rule_matches_a_file_and_names_tests_that_exist(self):
        patterns = [*selection.SHARED_FILES, *selection.OTHER_KNOWN_FILES, *selection.TESTS_OF_FILES]
        for pattern in patterns + [pattern for _, each in selection.CHECKS.values() for pattern in each]:
            self.assertTrue(any(fnmatchcase(path, pattern) for path in PROJECT.files), pattern)
        for names in selection.TESTS_OF_FILES.values():
            PROJECT.tests_named(*names)

    def test_every_check_of_ci_run_has_a_rule(self):
        scripts = {name for name in os.listdir(".ci/checks") if f"bash .ci/checks/{name}" in text_of(".ci/run")}
        self.assertEqual(scripts - {"stored-data", "test-reports"}, set(selection.CHECKS))
