/* json.c - replaces the functions of jansson with which the page builds and prints JSON. Debian has no jansson for
 * WebAssembly. A missing function is an error of the linker. */
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/text/text.h"

struct json_member {
    char *key; /* NULL in an array */
    json_t *value;
};

struct json_node {
    json_t head;
    struct text literal; /* the JSON text of a value that is neither an object nor an array */
    struct text plain;   /* for json_string_value */
    VECTOR(struct json_member) members;
};

static json_t *new_node(json_type type, const char *literal) {
    struct json_node *node = mem_new(1, sizeof *node);
    node->head = (json_t){.type = type, .refcount = 1};
    text_add_bytes(&node->literal, literal, strlen(literal));
    return &node->head;
}

static struct json_node *node_of(const json_t *json) { return (struct json_node *)json; }

static void add_quoted(struct text *out, const char *text) {
    text_add_bytes(out, "\"", 1);
    while (*text != '\0') {
        size_t plain = 0;
        while ((unsigned char)text[plain] >= ' ' && text[plain] != '"' && text[plain] != '\\') {
            plain++;
        }
        text_add_bytes(out, text, plain);
        text += plain;
        if (*text != '\0') {
            text_add(out, "\\u%04x", (unsigned)*text);
            text++;
        }
    }
    text_add_bytes(out, "\"", 1);
}

json_t *json_object(void) { return new_node(JSON_OBJECT, ""); }
json_t *json_array(void) { return new_node(JSON_ARRAY, ""); }
json_t *json_true(void) { return new_node(JSON_TRUE, "true"); }
json_t *json_false(void) { return new_node(JSON_FALSE, "false"); }
json_t *json_null(void) { return new_node(JSON_NULL, "null"); }

json_t *json_integer(json_int_t value) {
    json_t *json = new_node(JSON_INTEGER, "");
    text_add(&node_of(json)->literal, "%" JSON_INTEGER_FORMAT, value);
    return json;
}

json_int_t json_integer_value(const json_t *integer) { return strtoll(node_of(integer)->literal.bytes, NULL, 10); }

json_t *json_real(double value) {
    json_t *json = new_node(JSON_REAL, "");
    text_add(&node_of(json)->literal, "%.9g", value); /* as many digits as the program prints */
    return json;
}

/* It parses nothing: `input` must be valid, and the value can only be printed. */
json_t *json_loads(const char *input, size_t flags, json_error_t *error) {
    (void)flags, (void)error;
    return new_node(JSON_NULL, input);
}

json_t *json_string(const char *value) {
    if (value == NULL) {
        return NULL;
    }
    json_t *json = new_node(JSON_STRING, "");
    add_quoted(&node_of(json)->literal, value);
    return json;
}

json_t *json_stringn(const char *value, size_t len) {
    SCOPED_TEXT(copy);
    text_add_bytes(&copy, value, len);
    return json_string(text_string(&copy));
}

/* Undoes add_quoted. */
const char *json_string_value(const json_t *string) {
    struct json_node *node = node_of(string);
    text_clear(&node->plain);

    const char *at = node->literal.bytes + 1;
    while (*at != '"') {
        char byte = *at;
        if (byte == '\\') {
            const char *digits = at + strlen("\\u00");
            char hex[] = {digits[0], digits[1], '\0'};
            byte = (char)strtol(hex, NULL, 16);
            at = digits + 2;
        } else {
            at++;
        }
        text_add_bytes(&node->plain, &byte, 1);
    }
    return text_string(&node->plain);
}

int json_array_append_new(json_t *array, json_t *value) {
    if (value == NULL) {
        return -1;
    }
    vector_push(&node_of(array)->members, ((struct json_member){.value = value}));
    return 0;
}

size_t json_array_size(const json_t *array) { return array != NULL ? node_of(array)->members.count : 0; }

json_t *json_array_get(const json_t *array, size_t index) {
    if (index >= json_array_size(array)) {
        return NULL;
    }
    return node_of(array)->members.items[index].value;
}

/* A repeated key is stored twice. json_object_get and JavaScript's JSON.parse both take its last value. */
int json_object_set_new(json_t *object, const char *key, json_t *value) {
    if (object == NULL || value == NULL) {
        json_decref(value);
        return -1;
    }
    vector_push(&node_of(object)->members, ((struct json_member){mem_string(key), value}));
    return 0;
}

json_t *json_object_get(const json_t *object, const char *key) {
    if (object == NULL) {
        return NULL;
    }
    for (size_t i = node_of(object)->members.count; i-- > 0;) {
        const struct json_member *member = &node_of(object)->members.items[i];
        if (strcmp(member->key, key) == 0) {
            return member->value;
        }
    }
    return NULL;
}

static json_t *pack_value(const char *format, va_list *arguments) {
    switch (*format) {
    case 'b': return json_boolean(va_arg(*arguments, int));
    case 'i': return json_integer(va_arg(*arguments, int));
    case 'I': return json_integer(va_arg(*arguments, json_int_t));
    case 'f': return json_real(va_arg(*arguments, double));
    case 'o': return va_arg(*arguments, json_t *);
    default: CHECK(*format == 's');
    }
    const char *text = va_arg(*arguments, const char *);
    return text == NULL && format[1] == '?' ? json_null() : json_string(text);
}

/* Supports one flat object, with or without colons and commas: "{s:s, s:s?, s:b, s:i, s:I, s:f, s:o}". */
json_t *json_pack(const char *fmt, ...) {
    CHECK(*fmt == '{');
    json_t *object = json_object();
    va_list arguments;
    va_start(arguments, fmt);
    for (const char *at = strchr(fmt, 's'); at != NULL; at = strchr(at + 1, 's')) {
        const char *key = va_arg(arguments, const char *);
        at += at[1] == ':' ? 2 : 1;
        json_object_set_new(object, key, pack_value(at, &arguments));
    }
    va_end(arguments);
    return object;
}

static void add_value(struct text *out, const json_t *json) {
    const struct json_node *node = node_of(json);
    if (node->literal.length > 0) {
        text_add_bytes(out, node->literal.bytes, node->literal.length);
        return;
    }

    text_add_bytes(out, json->type == JSON_OBJECT ? "{" : "[", 1);
    for (size_t i = 0; i < node->members.count; i++) {
        if (i > 0) {
            text_add_bytes(out, ",", 1);
        }
        if (json->type == JSON_OBJECT) {
            add_quoted(out, node->members.items[i].key);
            text_add_bytes(out, ":", 1);
        }
        add_value(out, node->members.items[i].value);
    }
    text_add_bytes(out, json->type == JSON_OBJECT ? "}" : "]", 1);
}

char *json_dumps(const json_t *json, size_t flags) {
    (void)flags;
    struct text out = {0};
    add_value(&out, json);
    return out.bytes;
}

void json_delete(json_t *json) {
    struct json_node *node = node_of(json);
    for (size_t i = 0; i < node->members.count; i++) {
        mem_free(node->members.items[i].key);
        json_decref(node->members.items[i].value);
    }
    vector_free(&node->members);
    text_free(&node->literal);
    text_free(&node->plain);
    mem_free(node);
}
