package io.omnirelay.agent.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.omnirelay.agent.consul.http.ApiException;
import io.omnirelay.agent.consul.http.Request;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FilterSchemaTest {
    private static final CatalogInstance INSTANCE = ConsulJson.readInstance(Fields.parse("""
            {"Node": {"Node": "h1"},
             "Service": {"Service": "shop", "Port": 80, "Tags": ["v1.2"],
                         "Meta": {"a-b": "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"}},
             "Checks": [{"Status": "passing"}, {"Status": "warning"}]}"""));

    private static boolean selects(String filter) {
        Request request =
                new Request("GET", "/", "/", Map.of("filter", List.of(filter)), Map.of(), ByteString.EMPTY, () -> true);
        return FilterSchema.HEALTH_ENTRY.filter(request).test(ConsulJson.healthEntry(INSTANCE, "dc1", 1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | Service.Port==80 or Service.Port == 1 and Node.Node == h2
            false | (Service.Port==80 or Service.Port == 1) and Node.Node == h2
            true  | "v1.2" in Service.Tags and Service.Tags not contains v1
            true  | Service.Meta["a-b"] matches `^a+$`
            false | Service.Meta.missing == ""
            true  | Service.Meta.missing != x
            true  | Checks.Status != passing
            false | not Checks.Status == passing
            true  | Node.Meta is empty and Service.Kind == "" and Service.Connect.Native == false
            """)
    void filter_selectsAsConsulDoes(boolean isSelected, String filter) {
        assertThat(selects(filter)).isEqualTo(isSelected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Service.Prot == 80",
                "Service.Port == http",
                "Service.Tags == v1",
                "Node.ID != x",
                "not Checks.CheckID == `_node_maintenance`",
                "(Service.Port == 80",
                "Service.Port > 1",
                "Service.ID matches `[[:alpha:]]`",
                "Service.Meta[`a-b`] matches `(.*a){20}b`"
            })
    void otherFilter_isRefused(String filter) {
        assertThatThrownBy(() -> selects(filter)).isInstanceOf(ApiException.class);
    }
}
