// A lin-kv store that keeps all data on the first node. Like a typical fast solution, it buffers output and flushes when no input is
// pending. With the argument `flawed`, every node serves reads from an asynchronously updated copy.
#include <iostream>
#include <map>
#include <regex>
#include <string>

static std::string field(const std::string &json, const std::string &name) {
    std::smatch found;
    std::regex pattern("\"" + name + "\"\\s*:\\s*(\"[^\"]*\"|-?[0-9]+)");
    return std::regex_search(json, found, pattern) ? found[1].str() : "";
}

int main(int count, char **words) {
    std::ios::sync_with_stdio(false);
    std::cin.tie(nullptr);
    bool flawed = count > 1 && std::string(words[1]) == "flawed";
    std::string me, line;
    std::map<std::string, std::string> values;
    while (std::getline(std::cin, line)) {
        std::string type = field(line, "type"), client = field(line, "src"), id = field(line, "msg_id");
        std::string key = field(line, "key"), value = field(line, "value"), from = field(line, "from");
        auto send = [&](const std::string &to, const std::string &body) {
            std::cout << "{\"src\":" << me << ",\"dest\":" << to << ",\"body\":{" << body << "}}\n";
        };
        auto reply = [&](const std::string &body) { send(client, body + ",\"in_reply_to\":" + id); };
        if (type == "\"init\"") {
            me = field(line, "node_id");
            std::cerr << me << " starts" << std::endl;
            reply("\"type\":\"init_ok\"");
        } else if (type == "\"copy\"") {
            values[key] = value;
        } else if (me != "\"n0\"" && !(flawed && type == "\"read\"")) {
            // Forward with the client as the source, so that the first node replies to it directly.
            std::cout << std::regex_replace(line, std::regex("\"dest\"\\s*:\\s*\"[^\"]*\""), "\"dest\":\"n0\"") << "\n";
        } else if (type == "\"read\"") {
            if (values.count(key)) reply("\"type\":\"read_ok\",\"value\":" + values[key]);
            else reply("\"type\":\"error\",\"code\":20,\"text\":\"no such key\"");
        } else if (type == "\"cas\"" && !values.count(key)) {
            reply("\"type\":\"error\",\"code\":20,\"text\":\"no such key\"");
        } else if (type == "\"cas\"" && values[key] != from) {
            reply("\"type\":\"error\",\"code\":22,\"text\":\"it is " + values[key] + "\"");
        } else {
            values[key] = type == "\"cas\"" ? field(line, "to") : value;
            if (flawed) {
                for (auto other : {"\"n1\"", "\"n2\""}) {
                    send(other, "\"type\":\"copy\",\"key\":" + key + ",\"value\":" + values[key]);
                }
            }
            reply(type == "\"cas\"" ? "\"type\":\"cas_ok\"" : "\"type\":\"write_ok\"");
        }
        if (std::cin.rdbuf()->in_avail() <= 0) std::cout.flush();
    }
}
